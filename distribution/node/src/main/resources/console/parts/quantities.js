/* SPDX-License-Identifier: Apache-2.0 */

import { CallError } from "../api.js";
import { number, time } from "../format.js";
import { html } from "../lib/preact.js";
import { Field } from "./form.js";

/** @type {Unit[]} */
export const SECONDS = [
  [31_536_000, "years", "year", "y"],
  [86_400, "days", "day", "d"],
  [3600, "hours", "hour", "h"],
  [60, "minutes", "minute", "min", "m"],
  [1, "seconds", "second", "s"],
];

/** @type {Unit[]} */
export const MILLISECONDS = [
  ...SECONDS.slice(1).map((unit) => /** @type {Unit} */ (unit.with(0, unit[0] * 1000))),
  [1, "milliseconds", "millisecond", "ms"],
];
/** @type {Unit[]} */
export const BYTES = [
  [2 ** 30, "GiB", "GiB", "GB"],
  [2 ** 20, "MiB", "MiB", "MB"],
  [2 ** 10, "KiB", "KiB", "KB"],
  [1, "bytes", "byte", "B"],
];
/** @type {Unit[]} */
export const MESSAGES = [[1, "messages", "message"]];
/** @type {Unit[]} */
const NO_UNIT = [[1, "", ""]];

/** A comma only separates thousands, so that "1,5 days" is rejected instead of being read as 15 days. */
const NUMBER_AND_UNIT = /^((?:\d{1,3}(?:,\d{3})+|\d+)(?:\.\d+)?)\s*([a-z]*)$/;

/**
 * Formats a value in the largest unit that keeps it exact.
 * @param {Omit<Quantity, "label">} quantity
 * @param {string | number} text The value in the smallest unit, or empty if it is unset.
 */
export function quantityText({ units = NO_UNIT, unset = "no limit", isDecimal = false }, text) {
  if (text === "" || isDecimal) {
    return `${text}` || unset;
  }
  const value = Number(text);
  const [size, plural, singular] =
    units.find(([size]) => value >= size && value % size === 0) ?? units[units.length - 1];
  return `${number(value / size)} ${value / size === 1 ? singular : plural}`.trim();
}

/**
 * @param {Quantity} quantity
 * @param {string} input
 */
function parse(quantity, input) {
  const { units = NO_UNIT } = quantity;
  const text = input.trim().toLowerCase();
  if (text === "none" && quantity.isNoneZero) {
    return "0";
  }
  if (["", "none", quantityText(quantity, "").toLowerCase()].includes(text)) {
    return "";
  }
  const [, digits = "", unit] = NUMBER_AND_UNIT.exec(text) ?? [];
  const [size = unit === "" ? 1 : Number.NaN] =
    units.find(([, ...names]) => names.some((name) => name.toLowerCase() === unit)) ?? [];
  // Rounding removes the floating-point error of a value such as 1.1 hours.
  const value = Number((Number(digits.replaceAll(",", "")) * size).toFixed(6));
  if (!(quantity.isDecimal ? Number.isFinite(value) : Number.isSafeInteger(value))) {
    const names = new Intl.ListFormat("en", { type: "disjunction" }).format(units.map(([, plural]) => plural));
    const kind = quantity.isDecimal || units.length > 1 ? "number" : "whole number";
    throw new CallError(`"${input}" is not valid. Enter a ${kind}${names && ` of ${names}`}.`);
  }
  return `${value}`;
}

/**
 * Returns an input with units for each quantity. Their values, and plain numbers, are in the smallest unit.
 * @param {Record<string, Quantity>} quantities
 * @param {Texts} [values]
 */
export function quantityFields(quantities, values = {}) {
  return Object.entries(quantities).map(([name, quantity]) => {
    const text = (/** @type {string | number} */ value) => quantityText(quantity, value);
    /** @param {{ min?: number, max?: number }} range */
    const rangeOf = ({ min = 0, max }) => {
      const isOpen = max === undefined || !Number.isSafeInteger(Math.ceil(max));
      return isOpen ? `at least ${text(min)}` : `${text(min)} to ${text(max)}`;
    };
    const { label, hint = quantity.max && rangeOf(quantity) } = quantity;
    /** @param {CallError} error */
    const explain = ({ allowed }) => (allowed.min === undefined ? undefined : `Enter ${rangeOf(allowed)}.`);
    return html`<${Field} label=${label} hint=${hint} name=${name} placeholder=${text("")} explain=${explain}
      parse=${(/** @type {string} */ input) => parse(quantity, input)} initial=${values[name] ? text(values[name]) : ""} />`;
  });
}

/**
 * An input for a time in the browser's time zone, whose value is in Unix milliseconds.
 * @param {{ millis?: string | number }} props
 */
export function Moment({ millis, ...attributes }) {
  const parse = (/** @type {string} */ text) => text && `${new Date(text).getTime()}`;
  return html`<${Field} type="datetime-local" step="1" parse=${parse} initial=${Number(millis) ? time(Number(millis)) : ""}
    ...${attributes} />`;
}
