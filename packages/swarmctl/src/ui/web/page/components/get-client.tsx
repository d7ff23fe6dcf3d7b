import { useState } from "react";
import { clientPaths, formatInstallCommands } from "../../../../view-model/client-downloads.ts";
import { Dialog } from "./dialog.tsx";
import { ExternalLink } from "./external-link.tsx";

const systems = [
  ["linux", "Linux, on the CPU architecture of this server"],
  ["npm", "macOS, or Linux on another architecture"],
  ["windows", "Windows"],
] as const;

/** A button that shows how to install the swarmctl of the team's server. */
export function GetClient() {
  const [isOpen, setOpen] = useState(false);
  const commands = formatInstallCommands(location.origin);
  return (
    <>
      <button type="button" className="button quiet get-client" onClick={() => setOpen(true)}>
        Install swarmctl
      </button>
      {isOpen && (
        <Dialog title="Install swarmctl" onClose={() => setOpen(false)}>
          {systems.map(([kind, title]) => (
            <div key={kind} className="client-package">
              <ExternalLink url={location.origin + clientPaths[kind]}>{title}</ExternalLink>
              <pre>{commands[kind]}</pre>
            </div>
          ))}
          <div className="dialog-foot">
            <button type="button" className="button" onClick={() => setOpen(false)}>
              Close
            </button>
          </div>
        </Dialog>
      )}
    </>
  );
}
