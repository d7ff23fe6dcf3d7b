// The entry point of the page.
import type { ReactNode } from "react";
import { createRoot } from "react-dom/client";
import { linkPrefix } from "../../../view-model/logins.ts";
import type { ChannelOptions } from "../protocol/channel.ts";
import { connectPage } from "../protocol/client.ts";
import { callbackPath } from "../protocol/login.ts";
import { socketPath } from "../protocol/messages.ts";
import { App } from "./app.tsx";
import { LiveContext, startLive } from "./data/live.ts";
import { callLogin, isTeamServer, reloadIfLoggedOut } from "./data/login.ts";
import { keepFocus } from "./focus.ts";
import { restoreDestination, saveDestination } from "./location.ts";
import { Login, returnKey } from "./screens/login.tsx";
import { startTheme } from "./theme.ts";

const keyPrefix = "#key=";
const storageKey = "swarmkit-key";

/** Moves the key out of the address bar, so that links do not contain it. Unlike a cookie, storage is per port. */
function takeKey(): string {
  if (location.hash.startsWith(keyPrefix)) {
    const [key = ""] = location.hash.slice(keyPrefix.length).split("/");
    localStorage.setItem(storageKey, key);
    restoreDestination(location.hash.slice(keyPrefix.length + key.length));
  }
  return localStorage.getItem(storageKey) ?? "";
}

function startApp(options: Omit<ChannelOptions, "url">): ReactNode {
  const url = location.origin.replace("http", "ws") + socketPath;
  return (
    <LiveContext value={startLive(connectPage({ ...options, url }))}>
      <App />
    </LiveContext>
  );
}

/** Completes a login at the provider, if the browser comes from there. The session's cookie takes the place of the key. */
async function startTeamPage(): Promise<ReactNode> {
  const { hash, pathname, search } = location;
  const token = hash.startsWith(linkPrefix) ? hash.slice(linkPrefix.length) : "";
  const isCallback = pathname === callbackPath;
  if (token) restoreDestination();
  if (isCallback) history.replaceState(null, "", `/${sessionStorage.getItem(returnKey) ?? ""}`);
  const finished = isCallback ? await callLogin("finish", search) : undefined;
  const status = await callLogin("status");
  if (status.ok && status.value.isLoggedIn && !token)
    return startApp({ key: "", onClose: () => void reloadIfLoggedOut() });
  if (!token) saveDestination();
  const failure = finished?.ok === false ? finished.failure : undefined;
  return <Login reason={status.ok ? status.value.reason : ""} failure={failure} token={token} />;
}

// Pasting a new link into this tab changes only the fragment, which does not load the page again.
addEventListener("hashchange", () => {
  if (location.hash.startsWith(isTeamServer ? linkPrefix : keyPrefix)) location.reload();
});
startTheme();
keepFocus();
const root = createRoot(document.getElementById("root") as HTMLElement);
if (isTeamServer) void startTeamPage().then((page) => root.render(page));
else root.render(startApp({ key: takeKey() }));
