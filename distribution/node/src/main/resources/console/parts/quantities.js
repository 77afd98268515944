/* SPDX-License-Identifier: Apache-2.0 */

import { number } from "../format.js";
import { html } from "../lib/preact.js";
import { Field } from "./form.js";

/** Units, largest first. Each has its size, its plural, its singular and other accepted spellings. */
export const SECONDS = [
  [31_536_000, "years", "year", "y"],
  [86_400, "days", "day", "d"],
  [3600, "hours", "hour", "h"],
  [60, "minutes", "minute", "min"],
  [1, "seconds", "second", "s", ""],
];
export const MILLISECONDS = [
  ...SECONDS.slice(1).map(([size, ...names]) => [size * 1000, ...names]),
  [1, "milliseconds", "millisecond", "ms"],
];
export const BYTES = [
  [2 ** 30, "GiB", "GiB", "GB"],
  [2 ** 20, "MiB", "MiB", "MB"],
  [2 ** 10, "KiB", "KiB", "KB"],
  [1, "bytes", "byte", "B", ""],
];
export const MESSAGES = [[1, "messages", "message", ""]];
const NO_UNIT = [[1, "", ""]];

/** A comma only separates thousands, so that "1,5 days" is rejected instead of being read as 15 days. */
const NUMBER_AND_UNIT = /^((?:\d{1,3}(?:,\d{3})+|\d+)(?:\.\d+)?)\s*([a-z]*)$/;

/**
 * Formats the value of a quantity in the largest unit that keeps it exact. A quantity is { label, units, min, max,
 * unset, hint, isDecimal }, where `unset` describes the empty value. The range is only a hint, because the server validates it.
 */
export function quantityText({ units = NO_UNIT, unset = "no limit", isDecimal = false }, value) {
  if (value === "" || isDecimal) {
    return `${value}` || unset;
  }
  const [size, plural, singular] = units.find(([size]) => value >= size && value % size === 0) ?? units.at(-1);
  return `${number(value / size)} ${value / size === 1 ? singular : plural}`.trim();
}

/** Returns an input for each quantity. The values are strings in the smallest unit, and empty if they are unset. */
export function quantityFields(quantities, values) {
  return Object.entries(quantities).map(([name, quantity]) => {
    const text = (value) => quantityText(quantity, value);
    const { label, min, max, hint = max && `${text(min)} to ${text(max)}` } = quantity;
    return html`<${Field} label=${label} hint=${hint} name=${name} title=${name} placeholder=${text("")}
      initial=${values[name] && text(values[name])} />`;
  });
}

/** Returns the values of a form with its quantities converted to their smallest unit. */
export function parseQuantities(quantities, values) {
  const parsed = Object.entries(quantities).map(([name, quantity]) => [name, parse(quantity, values[name])]);
  return { ...values, ...Object.fromEntries(parsed) };
}

function parse(quantity, input) {
  const { label, units = NO_UNIT } = quantity;
  const text = input.trim().toLowerCase();
  if (["", "none", quantityText(quantity, "")].includes(text)) {
    return "";
  }
  const [, digits = "", unit] = NUMBER_AND_UNIT.exec(text) ?? [];
  const [size] = units.find(([, ...names]) => names.some((name) => name.toLowerCase() === unit)) ?? [];
  // Rounding removes the floating-point error of a value such as 1.1 hours.
  const value = Number((digits.replaceAll(",", "") * size).toFixed(6));
  if (!(quantity.isDecimal ? Number.isFinite(value) : Number.isSafeInteger(value))) {
    const names = units.map(([, plural]) => plural).join(", ");
    const kind = quantity.isDecimal ? "number" : "whole number";
    throw new Error(`${label}: "${input}" is not valid. Enter a ${kind}${names && ` with a unit (${names})`}.`);
  }
  return `${value}`;
}
