/* SPDX-License-Identifier: Apache-2.0 */

import { CallError, errorOf, sentence } from "../api.js";
import { createContext, html, useContext, useLayoutEffect, useRef, useState } from "../lib/preact.js";
import { outcomeOf } from "./outcomes.js";

/**
 * @typedef {{ input: HTMLInputElement, parameters: string[], read: () => string, isEdited: () => boolean }} Entry
 * @typedef {{ entries: Set<Entry>, error?: CallError, faulty?: HTMLInputElement }} FormState
 */

const FormContext = createContext(/** @type {FormState} */ ({ entries: new Set() }));
let fieldCount = 0;

/**
 * Words the rule of an error, in which other parameters become the labels and texts of their inputs.
 * @param {CallError} error
 * @param {Set<Entry>} entries
 */
function ruleOf({ allowed: { rule }, message }, entries) {
  const worded = rule?.replace(/\b([a-z]+[A-Z]\w+)(?:=\d+|, which is \d+)?/g, (whole, name) => {
    const input = [...entries].find(({ parameters }) => parameters.includes(name))?.input;
    const label = input?.labels?.[0].textContent;
    return label && input.value ? `"${label}" (${input.value})` : whole.replace(/^queueName$/, "this one");
  });
  return worded ? `This is not accepted. Allowed: ${sentence(worded)}` : message;
}

/**
 * A labeled input of a form. It follows `initial`, except that a form with a revision keeps an edit and tells of the change.
 * @param {object} props
 * @param {string} props.label
 * @param {string} props.name
 * @param {string} [props.parameter] The parameter whose errors it shows, besides that of its name.
 * @param {View} [props.hint]
 * @param {string} [props.as]
 * @param {string} [props.initial]
 * @param {(text: string) => string} [props.parse] Converts the text to the form's value, or throws a CallError.
 * @param {(error: CallError) => string | undefined} [props.explain] Words an error of the server.
 * @param {View} [props.children]
 */
export function Field({
  label,
  parameter,
  hint,
  as = "input",
  initial,
  parse = String,
  explain,
  children,
  ...attributes
}) {
  const { entries, error, faulty } = useContext(FormContext);
  const input = /** @type {{ current: HTMLInputElement }} */ (useRef());
  const [id] = useState(`field-${++fieldCount}`);
  const [isOvertaken, setOvertaken] = useState(false);
  // This is `initial` as the input has normalized it.
  const base = /** @type {{ current?: string }} */ (useRef());
  const differsFrom = (text = input.current.value) => {
    try {
      return input.current.value !== text && parse(input.current.value) !== parse(text);
    } catch {
      return true;
    }
  };
  useLayoutEffect(() => {
    const isOfSettings = Boolean(input.current.form?.ifRevision);
    const keepsEdit = isOfSettings && differsFrom(base.current) && differsFrom(initial);
    if (initial !== undefined && !keepsEdit) {
      input.current.value = initial;
    }
    base.current = keepsEdit ? initial : input.current.value;
    setOvertaken(keepsEdit);
  }, [initial]);
  useLayoutEffect(() => {
    const entry = {
      input: input.current,
      parameters: [attributes.name, parameter ?? attributes.name],
      read: () => parse(input.current.value),
      isEdited: () => differsFrom(base.current),
    };
    entries.add(entry);
    return () => entries.delete(entry);
  });
  const problem = error && faulty === input.current && (explain?.(error) ?? ruleOf(error, entries));
  return html`
    <div class="field">
      <label for=${id}>${label}</label>
      <${as} ref=${input} id=${id} autocomplete="off" autocapitalize="off" aria-invalid=${Boolean(problem)}
        aria-describedby="${id}-notes" ...${attributes}>${children}<//>
      <div id="${id}-notes">
        ${problem && html`<p class="toned bad" role="alert">${problem}</p>`}
        ${isOvertaken && html`<p class="toned warn">Someone else has changed this to: ${initial || "empty"}</p>`}
        ${hint && html`<small class="muted">${hint}</small>`}
      </div>
    </div>`;
}

/**
 * A drop-down list for a flag, whose value is "0" or "1".
 * @param {object} attributes
 */
export function Switch(attributes) {
  return html`<${Field} as="select" ...${attributes}><option value="0">off</option><option value="1">on</option><//>`;
}

/**
 * Adds `ifRevision` to a form's values, so that the server rejects a change of settings that the form has not shown.
 * @param {{ of: { revision?: string } }} props
 */
export function Revision({ of }) {
  return of.revision && html`<input type="hidden" name="ifRevision" value=${of.revision} />`;
}

/**
 * Ties a deletion to the revision that it has read first, so that not even a repeat can take another object of that name.
 * @param {{ of: { data?: { revision?: string } } }} props
 */
export function FirstRevision({ of }) {
  const first = /** @type {{ current?: { revision?: string } }} */ (useRef());
  first.current ??= of.data;
  return html`<${Awaits} data=${first.current} /><${Revision} of=${first.current ?? {}} />`;
}

/**
 * Keeps a form from being submitted until it shows what it applies to.
 * @param {{ data: unknown }} props
 */
export function Awaits({ data }) {
  return !data && html`<input type="hidden" name="isWaiting" value="1" />`;
}

/**
 * Converts a form's edits to the parameters of a change, in which an emptied input is "none".
 * @param {Texts} edits
 * @returns {Texts}
 */
export function settingsOf(edits) {
  return Object.fromEntries(Object.entries(edits).map(([name, value]) => [name, value || "none"]));
}

/** @param {Texts} edits */
export function requireEdits(edits) {
  if (Object.keys(edits).length === 0) {
    throw new CallError("You have not changed anything.");
  }
}

/**
 * @param {HTMLFormElement} form
 * @param {Set<Entry>} entries
 */
function read(form, entries) {
  const values = /** @type {Texts} */ (Object.fromEntries(new FormData(form)));
  if (values.isWaiting) {
    throw new CallError(
      "Nothing was done, because the dialog was not ready. Try again when it shows what this applies to.",
    );
  }
  /** @type {Texts} */
  const edits = {};
  for (const { input, read, isEdited } of entries) {
    if (!input.disabled && input.type !== "file") {
      try {
        values[input.name] = read();
      } catch (error) {
        throw new CallError(errorOf(error).message, { parameter: input.name });
      }
      if (isEdited()) {
        edits[input.name] = values[input.name];
      }
    }
  }
  return { values, edits };
}

/**
 * Passes all values and the edited ones to `onSubmit`, prevents concurrent submissions, and shows an error at its field.
 * @param {{ submit: string, danger?: boolean, onSubmit: (values: Texts, edits: Texts) => unknown,
 *   onCancel?: () => void, onInput?: () => void, problem?: CallError, look?: string, children: View }} props
 *   `problem` is an error of the values that turned up after their submission.
 */
export function Form({ submit, danger, onSubmit, onCancel, onInput, problem, look = "stack", children }) {
  const [entries] = useState(/** @type {Set<Entry>} */ (new Set()));
  const [{ isBusy, error = problem }, setState] = useState(/** @type {{ isBusy?: true, error?: CallError }} */ ({}));
  const faulty = [...entries].find(({ parameters }) => parameters.includes(error?.parameter ?? ""))?.input;
  useLayoutEffect(() => {
    faulty?.closest("details")?.setAttribute("open", "");
    faulty?.focus();
  }, [error]);
  /** @param {SubmitEvent & { target: HTMLFormElement }} event */
  const submitted = async (event) => {
    event.preventDefault();
    if (isBusy) {
      return;
    }
    setState({ isBusy: true });
    try {
      const { values, edits } = read(event.target, entries);
      await onSubmit(values, edits);
      setState({});
    } catch (thrown) {
      setState({ error: errorOf(thrown) });
    }
  };
  const outcome = error && !faulty && outcomeOf(error);
  const unknown = error?.isUnknown && html`<b>The outcome is unknown. </b>`;
  return html`
    <form class=${look} onSubmit=${submitted} onInput=${onInput}>
      <${FormContext.Provider} value=${{ entries, error, faulty }}>${children}<//>
      ${outcome && html`<p class="notice ${unknown ? "warn" : "bad"}" role="alert">${unknown}${outcome.text}</p>`}
      <div class="row end">
        ${isBusy && onCancel && html`<span class="muted grow">Working. This continues if you close the dialog.</span>`}
        ${onCancel && html`<button type="button" onClick=${onCancel}>${isBusy || unknown ? "Close" : "Cancel"}</button>`}
        <button class=${danger ? "primary danger" : "primary"} aria-disabled=${Boolean(isBusy)}>${submit}</button>
      </div>
    </form>`;
}
