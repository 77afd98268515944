/* SPDX-License-Identifier: Apache-2.0 */

import { useRef } from "./lib/preact.js";

/** Minimum interval between samples. Shorter intervals produce erratic rates. */
export const APART_MILLIS_MIN = 1000;

/**
 * Returns the most recent responses, oldest first.
 * @template {Sample} T
 * @param {T | undefined} answer
 * @param {number} lengthMax
 */
export function useHistory(answer, lengthMax) {
  const history = useRef(/** @type {T[]} */ ([]));
  const last = history.current.at(-1);
  if (answer && (!last || Math.abs(answer.timeMillis - last.timeMillis) >= APART_MILLIS_MIN)) {
    history.current = [...history.current, answer].slice(-lengthMax);
  }
  return history.current;
}

/**
 * Returns the rate of a counter, or null if it is unknown: after a new leader reset the counter, or if the two values
 * cover different shards.
 * @template {Sample} T
 * @param {T | undefined} before
 * @param {T | undefined} after
 * @param {keyof T} total
 */
export function perSecond(before, after, total) {
  const grown = Number(after?.[total]) - Number(before?.[total]);
  const millis = Number(after?.timeMillis) - Number(before?.timeMillis);
  const isComparable = String(before?.unavailableShards) === String(after?.unavailableShards);
  return isComparable && grown >= 0 && millis > 0 ? (grown * 1000) / millis : null;
}

/**
 * Returns a function that computes the rate of a counter in a list row.
 * @template Row
 * @param {Sample | undefined} answer
 * @param {Row[] | undefined} rows
 * @param {(row: Row) => string} keyOf
 * @returns {(row: Row, total: keyof Row) => number | null}
 */
export function useRowRates(answer, rows, keyOf) {
  const history = useHistory(answer && { timeMillis: answer.timeMillis, rows }, 2);
  return (row, total) => {
    const [before, after] = history.map(({ timeMillis, rows }) => {
      const same = rows?.find((other) => keyOf(other) === keyOf(row));
      return same && { ...same, timeMillis };
    });
    return perSecond(before, after, total);
  };
}
