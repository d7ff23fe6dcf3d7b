// The entry point of the page.
import { createRoot } from "react-dom/client";
import { connectPage } from "../protocol/client.ts";
import { App } from "./app.tsx";
import { LiveContext, startLive } from "./data/live.ts";
import { startTheme } from "./theme.ts";

const keyPrefix = "#key=";
const storageKey = "swarmkit-key";

/** Moves the key out of the address bar, so that links do not contain it. Unlike a cookie, storage is per port. */
function takeKey(): string {
  if (location.hash.startsWith(keyPrefix)) {
    localStorage.setItem(storageKey, location.hash.slice(keyPrefix.length));
    history.replaceState(null, "", "/");
  }
  return localStorage.getItem(storageKey) ?? "";
}

const live = startLive(connectPage({ url: `ws://${location.host}/socket`, key: takeKey() }));
// Pasting a new link into this tab changes only the fragment, which does not load the page again.
addEventListener("hashchange", () => {
  if (location.hash.startsWith(keyPrefix)) location.reload();
});
startTheme();
createRoot(document.getElementById("root") as HTMLElement).render(
  <LiveContext value={live}>
    <App />
  </LiveContext>,
);
