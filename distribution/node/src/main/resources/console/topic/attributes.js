/* SPDX-License-Identifier: Apache-2.0 */

import { call } from "../api.js";
import { time } from "../format.js";
import { html } from "../lib/preact.js";
import { Card, Facts } from "../parts/blocks.js";
import { changesOf, Form, Switch } from "../parts/form.js";
import { tell } from "../parts/notices.js";
import { BYTES, parseQuantities, quantityFields } from "../parts/quantities.js";
import { refresh } from "../query.js";

const QUANTITIES = {
  maxMsgSize: { label: "Maximum message size", units: BYTES, min: 1024, max: 1_048_576, unset: "" },
};

export function TopicAttributes({ topic }) {
  const initial = { maxMsgSize: `${topic.maxMsgSize}`, trace: `${topic.trace}` };
  const save = async (values) => {
    const changes = changesOf(initial, parseQuantities(QUANTITIES, values));
    if (changes.maxMsgSize === "none") {
      throw new Error("Enter a maximum message size.");
    }
    if (Object.keys(changes).length === 0) {
      throw new Error("There are no changes to save.");
    }
    await call("SetTopicAttributes", { topicName: topic.topicName, ...changes });
    refresh();
    tell("Saved the attributes.");
  };
  const definition = {
    ID: topic.topicId,
    "Subscriptions filter by": topic.filterType === 2 ? "routing keys" : "tags",
    Created: time(topic.createTime * 1000),
  };
  return html`
    <${Card} title="Attributes">
      <${Form} submit="Save" onSubmit=${save}>
        <div class="columns">
          ${quantityFields(QUANTITIES, initial)}
          <${Switch} label="Trace" name="trace" initial=${initial.trace} />
        </div>
      <//>
    <//>
    <${Card} title="Definition"><${Facts} of=${definition} /><//>`;
}
