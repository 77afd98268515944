/* SPDX-License-Identifier: Apache-2.0 */

import { html, useLayoutEffect, useRef, useState } from "../lib/preact.js";
import { Problem } from "./notices.js";

/** A labeled input that keeps the typed text when the screen is rendered again. */
export function Field({ label, hint, as = "input", initial, children, ...attributes }) {
  const input = useRef();
  useLayoutEffect(() => {
    if (initial !== undefined) {
      input.current.value = initial;
    }
  }, [initial]);
  return html`
    <label class="field">
      <span>${label}</span>
      <${as} ref=${input} autocomplete="off" autocapitalize="off" ...${attributes}>${children}<//>
      ${hint && html`<small class="muted">${hint}</small>`}
    </label>`;
}

/** A form that passes its values to `onSubmit`, prevents concurrent submissions and shows any error. */
export function Form({ submit, danger, onSubmit, onCancel, look = "stack", children }) {
  const [{ isBusy, error }, setState] = useState({});
  const submitted = async (event) => {
    event.preventDefault();
    if (isBusy) {
      return;
    }
    setState({ isBusy: true });
    try {
      await onSubmit(Object.fromEntries(new FormData(event.target)));
      setState({});
    } catch (error) {
      setState({ error });
    }
  };
  return html`
    <form class=${look} onSubmit=${submitted}>
      ${children}
      <${Problem} error=${error} />
      <div class="row end">
        ${onCancel && html`<button type="button" onClick=${onCancel}>Cancel</button>`}
        <button class=${danger ? "primary danger" : "primary"} aria-disabled=${Boolean(isBusy)}>${submit}</button>
      </div>
    </form>`;
}
