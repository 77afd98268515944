/* SPDX-License-Identifier: Apache-2.0 */

import { html, useLayoutEffect, useRef, useState } from "../lib/preact.js";
import { refresh } from "../query.js";
import { useWindowEvent } from "../route.js";
import { Form } from "./form.js";
import { tell } from "./notices.js";

/**
 * Opens the dialog { title, body }, replacing any open dialog. If `submit` (the button label) is set, the dialog is a
 * form: `perform` receives its values and may return a confirmation message.
 */
export function openDialog(dialog) {
  dispatchEvent(new CustomEvent("dialog", { detail: dialog }));
}

function Dialog({ title, body, submit, danger, wide, perform, onClosed }) {
  const element = useRef();
  useLayoutEffect(() => element.current.showModal(), []);
  const close = () => element.current?.close();
  const submitted = async (values) => {
    const done = await perform(values);
    close();
    refresh();
    if (done) {
      tell(done);
    }
  };
  const content = submit
    ? html`<${Form} submit=${submit} danger=${danger} onSubmit=${submitted} onCancel=${close}>${body}<//>`
    : html`${body}<div class="row end"><button onClick=${close}>Close</button></div>`;
  return html`
    <dialog ref=${element} class=${wide ? "wide" : ""} aria-label=${title} onClose=${onClosed}>
      <div class="stack"><h2>${title}</h2>${content}</div>
    </dialog>`;
}

export function DialogHost() {
  const [dialog, setDialog] = useState(null);
  useWindowEvent("dialog", (event) => setDialog(event.detail));
  const closed = () => setDialog((open) => (open === dialog ? null : open));
  return dialog && html`<${Dialog} key=${dialog} ...${dialog} onClosed=${closed} />`;
}
