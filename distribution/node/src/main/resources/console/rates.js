/* SPDX-License-Identifier: Apache-2.0 */

import { useRef } from "./lib/preact.js";

/** Answers that follow each other more closely than this make a rate that jumps. */
const APART_MILLIS_MIN = 1000;

/** The last answers, the oldest first. */
export function useHistory(answer, lengthMax) {
  const history = useRef([]);
  const last = history.current.at(-1);
  if (answer && (!last || Math.abs(answer.timeMillis - last.timeMillis) >= APART_MILLIS_MIN)) {
    history.current = [...history.current, answer].slice(-lengthMax);
  }
  return history.current;
}

/** How fast a total grew. Null where that is unknown, as when a new leader has begun to count anew. */
export function perSecond(before, after, total) {
  const grown = after?.[total] - before?.[total];
  const millis = after?.timeMillis - before?.timeMillis;
  return grown >= 0 && millis > 0 ? (grown * 1000) / millis : null;
}

/** For a list: gives the rate of a row's total, where rows are told apart by the member `key`. */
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
