/* SPDX-License-Identifier: Apache-2.0 */

export const NONE = "–";

const SPANS = [
  ["d", 86_400],
  ["h", 3600],
  ["min", 60],
];
const SIZES = [
  ["TiB", 2 ** 40],
  ["GiB", 2 ** 30],
  ["MiB", 2 ** 20],
  ["KiB", 2 ** 10],
];
const HEX_LINE_BYTES = 16;

export function number(value) {
  return value?.toLocaleString("en", { maximumFractionDigits: value < 10 ? 1 : 0 }) ?? NONE;
}

export function count(value, noun) {
  return `${number(value)} ${noun}${value === 1 ? "" : "s"}`;
}

function scaled(value, units, smallest) {
  const [unit, size] = units.find(([, size]) => value >= size) ?? [smallest, 1];
  return `${number(value / size)} ${unit}`;
}

export function bytes(value) {
  return scaled(value, SIZES, "B");
}

/** Both times are the cluster's: the browser's clock may be another. */
export function age(millis, nowMillis) {
  return millis ? scaled(Math.max(0, Math.round((nowMillis - millis) / 1000)), SPANS, "s") : NONE;
}

/** In the browser's zone, as 2026-05-31 08:00:00, which is how Swedish writes it. */
export function time(millis) {
  return millis ? new Date(millis).toLocaleString("sv") : NONE;
}

export function hexDump(octets) {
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

/** Null for what is no JSON. Only white space changes: JSON.stringify would round ids beyond 2^53. */
export function indentedJson(text) {
  try {
    JSON.parse(text);
  } catch {
    return null;
  }
  const depthMax = 40;
  let depth = 0;
  const line = (deeper) => {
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
