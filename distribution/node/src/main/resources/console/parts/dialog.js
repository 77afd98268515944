/* SPDX-License-Identifier: Apache-2.0 */

import { html, useLayoutEffect, useRef, useState } from "../lib/preact.js";
import { route, useWindowEvent } from "../route.js";
import { Form } from "./form.js";
import { act } from "./outcomes.js";

/**
 * Opens a dialog, replacing any open one.
 * @param {DialogSpec} dialog
 * @param {string} [origin] The screen of a preview. Elsewhere, its confirmation could act in another tenant.
 */
export function openDialog(dialog, origin = location.hash) {
  if (origin === location.hash) {
    dispatchEvent(new CustomEvent("dialog", { detail: dialog }));
  }
}

/** @param {DialogSpec & { onClosed: () => void }} props */
export function Dialog({ title, body, submit, danger, wide, isGlobal, isSnapshot, perform, onClosed }) {
  const element = /** @type {{ current: HTMLDialogElement | null }} */ (useRef());
  useLayoutEffect(() => {
    element.current?.showModal();
    // The browser would choose the first button, which may disappear, as that of a count does.
    const input = /** @type {HTMLElement | null} */ (element.current?.querySelector(".field > [name]"));
    (input ?? element.current)?.focus();
  }, []);
  const close = () => element.current?.close();
  const isOpen = () => Boolean(element.current?.open);
  /** @type {(values: Texts, edits: Texts) => Promise<void>} */
  const submitted = (values, edits) =>
    act(title, async (task) => perform?.({ ...task, values, edits }), { isOpen, close, isGlobal, isSnapshot });
  const content = submit
    ? html`<${Form} submit=${submit} danger=${danger} onSubmit=${submitted} onCancel=${close}>${body}<//>`
    : html`${body}<div class="row end"><button onClick=${close}>Close</button></div>`;
  return html`
    <dialog ref=${element} tabindex="-1" class=${wide ? "wide" : ""} aria-label=${title} onClose=${onClosed}>
      <div class="stack">
        <div><h2>${title}</h2>${!isGlobal && html`<p class="muted">Tenant <b>${route().parameters.tenant}</b></p>`}</div>
        ${content}
      </div>
    </dialog>`;
}

/**
 * Only kept dialogs outlast their screen.
 * @param {{ place: string }} props
 */
export function DialogHost({ place }) {
  const [dialogs, setDialogs] = useState(/** @type {DialogSpec[]} */ ([]));
  useLayoutEffect(() => setDialogs((open) => open.filter((dialog) => dialog.isKept)), [place]);
  useWindowEvent("dialog", (/** @type {CustomEvent} */ { detail }) =>
    setDialogs((open) => [...open.filter((dialog) => dialog.isKept), detail]),
  );
  return dialogs.map((dialog) => {
    const closed = () => setDialogs((open) => open.filter((other) => other !== dialog));
    return html`<${Dialog} key=${dialog} ...${dialog} onClosed=${closed} />`;
  });
}
