// The page's side of logging in to the team's server.
import type { Outcome } from "../../../../view-model/session.ts";
import { type LoginResults, type LoginStep, loginPathPrefix } from "../../protocol/login.ts";

/** Plain `swarmctl web` accepts only HTTP origins, and the team's server only HTTPS origins. */
export const isTeamServer = location.protocol === "https:";

export async function callLogin<Step extends LoginStep>(
  step: Step,
  argument = "",
): Promise<Outcome<LoginResults[Step]>> {
  try {
    // With the page's own policy, some browsers send the origin as "null".
    const options = { method: "POST", body: argument, referrerPolicy: "strict-origin" } as const;
    return await (await fetch(loginPathPrefix + step, options)).json();
  } catch {
    const why = "the web server is not responding, or this is not its address";
    const remedy = "try again, or ask an administrator to check 'swarmctl service ps swarmkit-web'";
    return { ok: false, failure: { what: "the request failed", why, remedy } };
  }
}

/** Loading the page again discards all of the swarm's data, and shows the login screen. */
export async function reloadIfLoggedOut(): Promise<void> {
  const status = await callLogin("status");
  if (status.ok && !status.value.isLoggedIn) location.reload();
}

export function logOut(): void {
  // The login screen saves the address, and the next person would start there.
  // It is cleared first, because the closing socket can reload the page before the answer arrives.
  history.replaceState(null, "", "/");
  void callLogin("logout").then((outcome) => {
    if (outcome.ok) location.reload();
    else alert(`You are still logged in: ${outcome.failure.why}.`);
  });
}
