// The login screen of the team's server.
import { useEffect, useState } from "react";
import type { Failure, Outcome } from "../../../../view-model/session.ts";
import { FailureNotice } from "../components/answer.tsx";
import { GetClient } from "../components/get-client.tsx";
import { Loading, Notice, Standalone } from "../components/states.tsx";
import { capitalize } from "../components/status.tsx";
import { callLogin } from "../data/login.ts";

/** The screen that the user was on, kept during the visit to the provider. */
export const returnKey = "swarmkit-return";

export interface LoginProps {
  /** Why the last session has ended, or empty. */
  readonly reason: string;
  readonly failure: Failure | undefined;
  /** The token of a single-use link, or empty. */
  readonly token: string;
}

export function Login(props: LoginProps) {
  const [providers, setProviders] = useState<Outcome<readonly string[]>>();
  const [failure, setFailure] = useState(props.failure);
  const [token, setToken] = useState(props.token);
  useEffect(() => void callLogin("providers").then(setProviders), []);
  const begin = async (provider: string): Promise<void> => {
    const outcome = await callLogin("begin", provider);
    if (!outcome.ok) return setFailure(outcome.failure);
    sessionStorage.setItem(returnKey, location.hash);
    location.assign(outcome.value);
  };
  const redeem = async (): Promise<void> => {
    const outcome = await callLogin("redeem", token);
    if (outcome.ok) location.reload();
    else setFailure(outcome.failure);
    setToken("");
  };
  const shown = failure ?? (providers?.ok === false ? providers.failure : undefined);
  return (
    <Standalone title="Log in to SwarmKit">
      {shown && <FailureNotice failure={shown} />}
      {!shown && !token && props.reason && <Notice tone="idle">{capitalize(props.reason)}.</Notice>}
      {/* The link takes a click, because mail scanners run the scripts of the links that they check. */}
      {token && <Choice onClick={redeem}>Log in with this link</Choice>}
      {!token && providers === undefined && <Loading>Loading…</Loading>}
      {!token && providers?.ok && (
        <>
          {providers.value.map((provider) => (
            <Choice key={provider} onClick={() => begin(provider)}>
              {`Log in with ${nameProvider(provider, providers.value)}`}
            </Choice>
          ))}
          <p className="muted">
            An administrator can create a single-use login link for you, under Users or with{" "}
            <code>swarmctl web link</code>.
          </p>
        </>
      )}
      <GetClient />
    </Standalone>
  );
}

/** The client ID is shown only if the issuer has several. */
function nameProvider(provider: string, all: readonly string[]): string {
  const [issuer = ""] = provider.split(" ");
  const isShared = all.some((other) => other !== provider && other.startsWith(`${issuer} `));
  return (isShared ? provider : issuer).replace(/^https?:\/\/|\/$/g, "");
}

function Choice({ onClick, children }: { onClick: () => Promise<void>; children: string }) {
  const [isBusy, setBusy] = useState(false);
  const click = (): void => {
    setBusy(true);
    void onClick().then(() => setBusy(false));
  };
  return (
    <button type="button" className="button primary choice" disabled={isBusy} onClick={click}>
      {children}
    </button>
  );
}
