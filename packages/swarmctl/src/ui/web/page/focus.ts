// Keeps the keyboard's place on the page.

/** What can take the focus from a control that has been removed. The nearest one wins. */
const containers = "li, tr, .card";

export function focusHeading(): void {
  document.querySelector("h1")?.focus({ preventScroll: true });
}

/** Many buttons disappear with their own effect, and the browser would leave the focus nowhere. */
export function keepFocus(): void {
  let around: readonly HTMLElement[] = [];
  const observer = new MutationObserver(() => {
    const [focused] = around;
    if (focused?.isConnected !== false || document.activeElement !== document.body) return;
    const place = around.find((it) => it.isConnected && it.matches(containers));
    if (place === undefined) return focusHeading();
    place.tabIndex = -1;
    place.focus({ preventScroll: true });
  });
  addEventListener("focusin", (event) => {
    around = event.composedPath().filter((it) => it instanceof HTMLElement);
    // The heading has the focus on most screens, which then update without an observer.
    if (around[0]?.matches("h1")) observer.disconnect();
    else observer.observe(document.body, { childList: true, subtree: true });
  });
}
