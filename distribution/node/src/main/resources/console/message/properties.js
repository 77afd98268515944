/* SPDX-License-Identifier: Apache-2.0 */

import { CallError } from "../api.js";
import { html, useRef, useState } from "../lib/preact.js";
import { Field } from "../parts/form.js";

const BASE64 = /^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;
const SHOWN_LENGTH_MAX = 500;
const DECIMAL = /^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i;

/** @typedef {{ expected?: string, accepts: (text: string) => boolean, json: (text: string) => string }} Type */

/**
 * Integers are converted with BigInt, because a JavaScript number would round a long above 2^53.
 * @param {number} bits
 * @returns {Type}
 */
function integer(bits) {
  const limit = 2n ** BigInt(bits - 1);
  return {
    expected: `a whole number from ${-limit} to ${limit - 1n}`,
    accepts: (text) => /^[+-]?\d+$/.test(text) && BigInt(text) >= -limit && BigInt(text) < limit,
    json: (text) => String(BigInt(text)),
  };
}

/**
 * @param {(value: number) => number} round
 * @returns {Type}
 */
function decimal(round) {
  return {
    expected: "a decimal number within the range of its type",
    accepts: (text) => DECIMAL.test(text) && Number.isFinite(round(Number(text))),
    json: (text) => Number(text).toExponential(),
  };
}

/**
 * For each property type: which texts it accepts, and how it writes them as JSON.
 * @type {Record<string, Type>}
 */
const TYPES = {
  string: { accepts: () => true, json: JSON.stringify },
  boolean: { expected: "true or false", accepts: (text) => text === "true" || text === "false", json: String },
  byte: integer(8),
  short: integer(16),
  int: integer(32),
  long: integer(64),
  float: decimal(Math.fround),
  double: decimal(Number),
  binary: { expected: "Base64", accepts: (text) => BASE64.test(text), json: JSON.stringify },
};

/** @typedef {{ name: string, type: string, text: string }} Property */

/**
 * Returns the properties of a browsed message as a form shows them.
 * @param {Message} message
 * @returns {Property[]}
 */
export function propertiesOf({ properties, propertyTypes = {} }) {
  return Object.entries(properties).map(([name, text]) => {
    const type = Object.hasOwn(propertyTypes, name) ? propertyTypes[name] : "string";
    // The text of a long value ends in an ellipsis.
    const isHex = type === "binary" && /^([0-9a-f]{2})*$/i.test(text);
    return { name, type, text: isHex ? Uint8Array.fromHex(text).toBase64() : text };
  });
}

/** @param {{ id: number, initial?: Property, onRemove: () => void }} props */
function Row({ id, initial, onRemove }) {
  return html`
    <div class="filters" role="group" aria-label="Property">
      <${Field} label="Name" name="propertyName.${id}" initial=${initial?.name} />
      <${Field} label="Type" name="propertyType.${id}" as="select" initial=${initial?.type}>
        ${Object.keys(TYPES).map((type) => html`<option value=${type}>${type}</option>`)}
      <//>
      <${Field} label="Value" name="propertyValue.${id}" initial=${initial?.text}
        as=${/[\r\n]/.test(initial?.text ?? "") ? "textarea" : "input"} />
      <button type="button" onClick=${onRemove}>Remove</button>
    </div>`;
}

/**
 * Form rows for any number of typed message properties. `propertyParameters` reads their values.
 * @param {{ initial?: Property[] }} props
 */
export function PropertyRows({ initial = [] }) {
  const [ids, setIds] = useState(initial.map((_property, n) => n + 1));
  const add = /** @type {{ current: HTMLElement }} */ (useRef());
  const remove = (/** @type {number} */ id) => {
    setIds(ids.filter((other) => other !== id));
    add.current.focus();
  };
  return html`
    ${ids.map((id) => html`<${Row} key=${id} id=${id} initial=${initial[id - 1]} onRemove=${() => remove(id)} />`)}
    <div class="row">
      <button type="button" ref=${add} onClick=${() => setIds([...ids, Math.max(initial.length, ...ids) + 1])}>
        Add property
      </button>
    </div>`;
}

/**
 * Converts the rows of a form to the parameters that set the new or edited properties and remove the missing ones.
 * @param {{ values: Texts, edits: Texts }} form
 * @param {Property[]} [initial]
 */
export function propertyParameters({ values, edits }, initial = []) {
  const names = new Set();
  const types = new Map();
  const members = [];
  for (const key of Object.keys(values).filter((key) => key.startsWith("propertyName."))) {
    const keys = ["Name", "Type", "Value"].map((part) => key.replace("Name", part));
    const [name, type, text] = keys.map((part) => values[part]);
    if (name === "" && text === "") {
      continue;
    }
    if (name === "" || names.has(name)) {
      throw new CallError(name ? "This property is given twice." : "Enter a name.", { parameter: key });
    }
    names.add(name);
    if (keys.some((part) => part in edits)) {
      const shown = initial[Number(key.split(".")[1]) - 1]?.text ?? "";
      if (shown.length > SHOWN_LENGTH_MAX && shown.endsWith("…") && text.endsWith("…")) {
        throw new CallError("Only the start of this value is shown. Enter all of it, or undo your change.", {
          parameter: keys[2],
        });
      }
      if (shown.includes("\r")) {
        const advice =
          "A form cannot keep the carriage returns of this value. Remove the property, or undo your change.";
        throw new CallError(advice, { parameter: keys[2] });
      }
      if (!TYPES[type].accepts(text)) {
        throw new CallError(`Enter ${TYPES[type].expected}.`, { parameter: keys[2] });
      }
      types.set(name, type);
      members.push(`${JSON.stringify(name)}:${TYPES[type].json(text)}`);
    }
  }
  return {
    properties: members.length > 0 ? `{${members.join(",")}}` : undefined,
    propertyTypes: members.length > 0 ? JSON.stringify(Object.fromEntries(types)) : undefined,
    removeProperty: initial.map(({ name }) => name).filter((name) => !names.has(name)),
  };
}
