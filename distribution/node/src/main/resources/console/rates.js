/* SPDX-License-Identifier: Apache-2.0 */

import { useRef } from "./lib/preact.js";

/** Minimum interval between samples. Shorter intervals produce erratic rates. */
export const APART_MILLIS_MIN = 1000;

/** Returns the most recent responses, oldest first. */
export function useHistory(answer, lengthMax) {
  const history = useRef([]);
  const last = history.current.at(-1);
  if (answer && (!last || Math.abs(answer.timeMillis - last.timeMillis) >= APART_MILLIS_MIN)) {
    history.current = [...history.current, answer].slice(-lengthMax);
  }
  return history.current;
}

/**
 * Returns the rate of a counter, or null if it is unknown: after a new leader reset the counter, or if the two values
 * cover different shards.
 */
export function perSecond(before, after, total) {
  const grown = after?.[total] - before?.[total];
  const millis = after?.timeMillis - before?.timeMillis;
  const isComparable = String(before?.unavailableShards) === String(after?.unavailableShards);
  return isComparable && grown >= 0 && millis > 0 ? (grown * 1000) / millis : null;
}

/** Returns a function that computes the rate of a counter in a list row. The member `key` identifies a row. */
export function useRowRates(answer, list, key) {
  const history = useHistory(answer, 2);
  return (row, total) => {
    const [before, after] = history.map((one) => ({
      ...one[list].find((other) => other[key] === row[key]),
      timeMillis: one.timeMillis,
    }));
    return perSecond(before, after, total);
  };
}
