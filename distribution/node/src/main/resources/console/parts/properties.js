/* SPDX-License-Identifier: Apache-2.0 */

import { html, useRef, useState } from "../lib/preact.js";
import { Field } from "./form.js";

const BASE64 = /^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;
const DECIMAL = /^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i;

/** Integers are converted with BigInt, because a JavaScript number would round a long above 2^53. */
function integer(bits) {
  const limit = 2n ** BigInt(bits - 1);
  return {
    expected: `a whole number from ${-limit} to ${limit - 1n}`,
    accepts: (text) => /^[+-]?\d+$/.test(text) && BigInt(text) >= -limit && BigInt(text) < limit,
    json: (text) => String(BigInt(text)),
  };
}

function decimal(round) {
  return {
    expected: "a decimal number within the range of its type",
    accepts: (text) => DECIMAL.test(text) && Number.isFinite(round(Number(text))),
    json: (text) => Number(text).toExponential(),
  };
}

/** For each property type: which texts it accepts, and how it writes them as JSON. */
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

function Row({ id, onRemove }) {
  return html`
    <div class="filters" role="group" aria-label="Property">
      <${Field} label="Name" name="propertyName.${id}" />
      <${Field} label="Type" name="propertyType.${id}" as="select">
        ${Object.keys(TYPES).map((type) => html`<option value=${type}>${type}</option>`)}
      <//>
      <${Field} label="Value" name="propertyValue.${id}" />
      <button type="button" onClick=${onRemove}>Remove</button>
    </div>`;
}

/** Form rows for any number of typed message properties. `propertyParameters` reads their values. */
export function PropertyRows() {
  const [ids, setIds] = useState([]);
  const add = useRef();
  const remove = (id) => {
    setIds(ids.filter((other) => other !== id));
    add.current.focus();
  };
  return html`
    ${ids.map((id) => html`<${Row} key=${id} id=${id} onRemove=${() => remove(id)} />`)}
    <div class="row">
      <button type="button" ref=${add} onClick=${() => setIds([...ids, (ids.at(-1) ?? 0) + 1])}>Add property</button>
    </div>`;
}

/** Converts the rows in a form's values to API parameters, or throws an error that names the invalid property. */
export function propertyParameters(values) {
  const rows = Object.keys(values)
    .filter((key) => key.startsWith("propertyName."))
    .map((key) => ["Name", "Type", "Value"].map((part) => values[key.replace("Name", part)]))
    .filter(([name, , text]) => name !== "" || text !== "");
  const types = new Map();
  const members = rows.map(([name, type, text]) => {
    if (name === "") {
      throw new Error(`The property with the value "${text}" has no name.`);
    }
    if (types.has(name)) {
      throw new Error(`Property ${name} is given twice.`);
    }
    if (!TYPES[type].accepts(text)) {
      throw new Error(`Property ${name} has the value "${text}", but must be ${TYPES[type].expected}.`);
    }
    types.set(name, type);
    return `${JSON.stringify(name)}:${TYPES[type].json(text)}`;
  });
  return rows.length === 0
    ? {}
    : { properties: `{${members.join(",")}}`, propertyTypes: JSON.stringify(Object.fromEntries(types)) };
}
