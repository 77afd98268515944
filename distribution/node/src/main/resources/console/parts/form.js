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

/** A drop-down list for a flag, whose value is "0" or "1". */
export function Switch(attributes) {
  return html`<${Field} as="select" ...${attributes}><option value="0">off</option><option value="1">on</option><//>`;
}

/** Returns those of a form's values that differ from the initial ones. An emptied input becomes "none". */
export function changesOf(initial, values) {
  const changed = Object.keys(initial).filter((name) => name in values && values[name] !== initial[name]);
  return Object.fromEntries(changed.map((name) => [name, values[name] || "none"]));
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
