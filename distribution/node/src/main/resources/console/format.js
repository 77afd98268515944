/* SPDX-License-Identifier: Apache-2.0 */

export const NONE = "–";

/** @type {[string, number][]} */
const SPANS = [
  ["d", 86_400],
  ["h", 3600],
  ["min", 60],
];
/** @type {[string, number][]} */
const SIZES = [
  ["TiB", 2 ** 40],
  ["GiB", 2 ** 30],
  ["MiB", 2 ** 20],
  ["KiB", 2 ** 10],
];
const HEX_LINE_BYTES = 16;

/** @param {number | null | undefined} value */
export function number(value) {
  return value?.toLocaleString("en", { maximumFractionDigits: value < 10 ? 1 : 0 }) ?? NONE;
}

/**
 * Formats the messages of a queue, topic or overview, and marks a count that is provisional.
 * @param {{ messages: number, counting: Flag }} counts
 */
export function backlog({ messages, counting }) {
  return counting ? `${number(messages)} (counting)` : number(messages);
}

/**
 * @param {number} value
 * @param {string} noun
 */
export function count(value, noun) {
  return `${number(value)} ${noun}${value === 1 ? "" : "s"}`;
}

/**
 * @param {number} value
 * @param {[string, number][]} units
 * @param {string} smallest
 */
function scaled(value, units, smallest) {
  const [unit, size] = units.find(([, size]) => value >= size) ?? [smallest, 1];
  return `${number(value / size)} ${unit}`;
}

/** @param {number | undefined} value */
export function bytes(value) {
  return value === undefined ? NONE : scaled(value, SIZES, "B");
}

/** @param {number} seconds */
export function duration(seconds) {
  return scaled(seconds, SPANS, "s");
}

/**
 * Both times must come from the cluster's clock, because the browser's clock may differ.
 * @param {number | undefined} millis
 * @param {number} nowMillis
 */
export function age(millis, nowMillis) {
  return millis ? duration(Math.max(0, Math.round((nowMillis - millis) / 1000))) : NONE;
}

/**
 * Formats a time in the browser's time zone as 2026-05-31 08:00:00, the format of the Swedish locale.
 * @param {number | undefined} millis
 */
export function time(millis) {
  return millis ? new Date(millis).toLocaleString("sv") : NONE;
}

/**
 * Words the reason of a dead letter. Its stored text cannot change, because scripts select by it.
 * @param {string | undefined} reason
 */
export function reasonText(reason) {
  return reason === "received 1 times" ? "received once" : reason;
}

/**
 * Quotes a name whose spaces would otherwise be invisible.
 * @param {string} name
 */
export function nameText(name) {
  return /^\s|\s$|\s\s/.test(name) ? `"${name.replace(/\s/g, "\u00a0")}"` : name;
}

/** @param {Uint8Array} octets */
export function hexDump(octets) {
  /** @type {(value: number, digits: number) => string} */
  const hex = (value, digits) => value.toString(16).padStart(digits, "0");
  const lines = [];
  for (let at = 0; at < octets.length; at += HEX_LINE_BYTES) {
    const line = [...octets.subarray(at, at + HEX_LINE_BYTES)];
    const digits = line.map((octet) => hex(octet, 2)).join(" ");
    const letters = String.fromCharCode(...line).replace(/[^ -~]/g, ".");
    lines.push(`${hex(at, 6)}  ${digits.padEnd(3 * HEX_LINE_BYTES)} ${letters}`);
  }
  return lines.join("\n");
}

/**
 * Indents JSON text, or returns null if it is not valid JSON. Only whitespace is changed, because JSON.stringify would
 * round IDs above 2^53.
 * @param {string} text
 */
export function indentedJson(text) {
  try {
    JSON.parse(text);
  } catch {
    return null;
  }
  const depthMax = 40;
  let depth = 0;
  const line = (/** @type {number} */ deeper) => {
    depth += deeper;
    return `\n${"  ".repeat(Math.min(depth, depthMax))}`;
  };
  return text.replace(/"(?:\\.|[^"\\])*"|\{}|\[]|[{}[\],:]|\s+/g, (token) => {
    switch (token) {
      case "{":
      case "[":
        return token + line(1);
      case "}":
      case "]":
        return line(-1) + token;
      case ",":
        return token + line(0);
      case ":":
        return ": ";
      default:
        return token.trim();
    }
  });
}
