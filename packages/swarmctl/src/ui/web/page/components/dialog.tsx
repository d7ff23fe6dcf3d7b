import { type ReactNode, useId, useLayoutEffect, useRef } from "react";

/** A modal dialog. The browser traps the focus in it, closes it on Escape, and restores the focus afterwards. */
export function Dialog({
  title,
  onClose,
  children,
}: {
  title: string;
  onClose: () => void;
  children: ReactNode;
}) {
  const element = useRef<HTMLDialogElement>(null);
  const titleId = useId();
  useLayoutEffect(() => {
    const dialog = element.current;
    dialog?.showModal();
    return () => dialog?.close();
  }, []);
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: Enter on a link is a click too.
    <dialog
      ref={element}
      aria-labelledby={titleId}
      onClose={onClose}
      onClick={({ target }) => {
        // The dialog would cover the screen that the link opens.
        if (target instanceof Element && target.closest('a[href^="#"]')) onClose();
      }}
    >
      <h2 id={titleId}>{title}</h2>
      {children}
    </dialog>
  );
}
