/* SPDX-License-Identifier: Apache-2.0 */

import { age, number } from "../format.js";
import { html } from "../lib/preact.js";
import { perSecond, useHistory } from "../rates.js";
import { Facts } from "./blocks.js";
import { Chart } from "./chart.js";

const SAMPLES_MAX = 300;
const rateOf = (total) => (now, before) => perSecond(before, now, total);
const RATES = {
  In: rateOf("addedTotal"),
  Out: rateOf("acknowledgedTotal"),
  "Dead-lettered": rateOf("deadLetteredTotal"),
};
const DEPTHS = { Visible: (now) => now.visible, Leased: (now) => now.leased, Delayed: (now) => now.delayed };

/** Shows the counts of one queue or all queues, and their history since the screen was opened. */
export function Activity({ counts, charts = true }) {
  const history = useHistory(counts, SAMPLES_MAX);
  const tiles = {
    Messages: number(counts.messages),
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
