// The HTTP requests with which the team's page logs in and out. Each is a POST to the path of a step, with the
// step's argument as plain text. The response is an `Outcome` in JSON.

/** The redirect URI's path. It serves the page, which passes the query on to `finish`. */
export const callbackPath = "/callback";
export const loginPathPrefix = "/login/";

export interface LoginResults {
  /** `reason` says why the browser's last session has ended, or is empty. */
  readonly status: { readonly isLoggedIn: boolean; readonly reason: string };
  readonly providers: readonly string[];
  /** Takes one of the providers, and returns the URL to go to. */
  readonly begin: string;
  /** Takes the callback's query. */
  readonly finish: null;
  /** Takes a link's token. */
  readonly redeem: null;
  readonly logout: null;
}

export type LoginStep = keyof LoginResults;
