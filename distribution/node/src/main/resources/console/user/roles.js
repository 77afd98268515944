/* SPDX-License-Identifier: Apache-2.0 */

import { CallError } from "../api.js";
import { html, useState } from "../lib/preact.js";
import { badges } from "../parts/blocks.js";
import { Field } from "../parts/form.js";

/** The inputs of a user's roles. A role belongs to the first one whose prefix it has. */
const INPUTS = [
  { name: "send", prefix: "quorummq-send:", label: "May send to", hint: "Queues, topics or patterns, such as orders." },
  {
    name: "consume",
    prefix: "quorummq-consume:",
    label: "May consume from",
    hint: "For example billing.#, where # stands for any number of words and * for one.",
  },
  {
    name: "roles",
    prefix: "",
    label: "Roles",
    hint: "Roles from broker.xml, or quorummq-viewer, quorummq-full-access or quorummq-admin.",
  },
];

/** @param {string} text */
function namesIn(text) {
  return text.match(/[^,\s]([^,]*[^,\s])?/g) ?? [];
}

/** @param {string} text */
function parse(text) {
  const spaced = namesIn(text).find((name) => /\s/.test(name));
  if (spaced) {
    throw new CallError(`"${spaced}" has a space, which a grant cannot have. Separate several names with commas.`);
  }
  return namesIn(text).join();
}

/**
 * An input of comma-separated names, which shows how it has divided them.
 * @param {{ hint: string, initial: string }} props
 */
function Names({ hint, ...attributes }) {
  const [names, setNames] = useState(/** @type {string[]} */ ([]));
  return html`
    <${Field} ...${attributes} parse=${parse} hint=${names.length > 1 ? badges(names) : `${hint} Separate several with commas.`}
      onInput=${(/** @type {{ target: HTMLInputElement }} */ { target }) => setNames(namesIn(target.value))} />`;
}

/** @param {string[]} roles */
export function roleFields(roles) {
  const groups = Map.groupBy(roles, (role) => INPUTS.find(({ prefix }) => role.startsWith(prefix)));
  return INPUTS.map((input) => {
    const initial = (groups.get(input) ?? []).map((role) => role.slice(input.prefix.length)).join(", ");
    return html`<${Names} name=${input.name} label=${input.label} hint=${input.hint} initial=${initial} />`;
  });
}

/**
 * Returns the parameter `roles` for the values of a form.
 * @param {Texts} values
 */
export function rolesIn(values) {
  return INPUTS.flatMap(({ name, prefix }) => namesIn(values[name]).map((word) => prefix + word)).join();
}

/**
 * Shows the server's error about one role at the input that has the role.
 * @param {Texts} values
 * @returns {(error: CallError) => never}
 */
export function atItsInput(values) {
  return (error) => {
    const named = INPUTS.find(({ name, prefix }) =>
      namesIn(values[name]).some((word) => error.message.includes(prefix + word)),
    );
    throw Object.assign(error, error.parameter === "roles" && named && { parameter: named.name });
  };
}
