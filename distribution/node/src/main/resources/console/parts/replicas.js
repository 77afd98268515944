/* SPDX-License-Identifier: Apache-2.0 */

import { bytes, NONE, number } from "../format.js";
import { badge } from "./blocks.js";

/** Replication lag up to this limit is not reported, because some entries are always in flight under load. */
const LAG_ENTRIES_MAX = 10_000;
/** @type {Texts} */
const TONES = { leader: "accent", follower: "good", unknown: "bad" };

/** @param {Replica} replica */
export function isBehind(replica) {
  return replica.lagEntries > LAG_ENTRIES_MAX;
}

/** @param {Replica} node */
export function diskUsed({ diskFreeBytes = 0, diskTotalBytes = 0 }) {
  return 1 - diskFreeBytes / diskTotalBytes;
}

/** @param {Replica} replica */
export function lagOf({ lagEntries, lagBytes }) {
  return lagEntries < 0 ? NONE : `${number(lagEntries)} ${lagEntries === 1 ? "entry" : "entries"}, ${bytes(lagBytes)}`;
}

/** @param {Replica} replica */
export function roleBadge({ role }) {
  return badge(role === "unknown" ? "unreachable" : role, TONES[role]);
}
