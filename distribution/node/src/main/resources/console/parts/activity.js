/* SPDX-License-Identifier: Apache-2.0 */

import { age, backlog, bytes, number } from "../format.js";
import { html, useRef } from "../lib/preact.js";
import { useQuery } from "../query.js";
import { APART_MILLIS_MIN, perSecond, useHistory } from "../rates.js";
import { Facts } from "./blocks.js";
import { Chart } from "./chart.js";

const SPAN_MILLIS = 3_600_000;
const LIVE_SAMPLES_MAX = 1800;

/** @typedef {Counts & Sample & { queueName?: string, storedBytes?: number }} Counted */
/** @typedef {(now: Counted, before?: Counted) => number | null} Line */

/** @type {(total: keyof Counts) => Line} */
const rateOf = (total) => (now, before) => perSecond(before, now, total);
const RATES = {
  In: rateOf("addedTotal"),
  Out: rateOf("acknowledgedTotal"),
  "Dead-lettered": rateOf("deadLetteredTotal"),
};
/** @type {Record<string, Line>} */
const DEPTHS = { Visible: (now) => now.visible, Leased: (now) => now.leased, Delayed: (now) => now.delayed };

/**
 * Returns the samples of the last hour: those of the leader up to when the screen was opened, followed by the live
 * counts. The leader's samples are loaded only once, because a later leader would have fewer.
 * @param {Counted} counts
 */
function useLastHour(counts) {
  const past = useRef(/** @type {Counted[] | undefined} */ (undefined));
  const query = useQuery("DescribeHistory", { queueName: counts.queueName }, { live: false, enabled: !past.current });
  const { sampleList, unavailableShards } = query.data ?? {};
  past.current ??= sampleList?.map((sample) => ({ ...sample, unavailableShards }));
  const live = useHistory(counts, LIVE_SAMPLES_MAX);
  const earlier = past.current?.filter((sample) => sample.timeMillis <= live[0].timeMillis - APART_MILLIS_MIN) ?? [];
  return [...earlier, ...live].filter((sample) => sample.timeMillis >= counts.timeMillis - SPAN_MILLIS);
}

/**
 * Shows the counts of one queue or all queues, and their history.
 * @param {{ counts: Counted, charts?: boolean }} props
 */
export function Activity({ counts, charts = true }) {
  const history = useLastHour(counts);
  const tiles = {
    Messages: backlog(counts),
    Size: "storedBytes" in counts ? bytes(counts.storedBytes) : undefined,
    Leased: number(counts.leased),
    Delayed: number(counts.delayed),
    Oldest: age(counts.oldestMillis, counts.timeMillis),
    Consumers: number(counts.consumers),
    "Dead-lettered": number(counts.deadLetteredTotal),
  };
  const both = html`
    <div class="columns">
      <${Chart} title="Messages per second" history=${history} lines=${RATES} />
      <${Chart} title="Depth" history=${history} lines=${DEPTHS} />
    </div>`;
  return html`<${Facts} look="tiles" of=${tiles} />${charts && both}`;
}
