/* SPDX-License-Identifier: Apache-2.0 */

import { call } from "../api.js";
import { time } from "../format.js";
import { html } from "../lib/preact.js";
import { Card, Facts } from "../parts/blocks.js";
import { changesOf, Field, Form, Switch } from "../parts/form.js";
import { tell } from "../parts/notices.js";
import { refresh } from "../query.js";

export function TopicAttributes({ topic }) {
  const initial = { maxMsgSize: `${topic.maxMsgSize}`, trace: `${topic.trace}` };
  const save = async (values) => {
    const changes = changesOf(initial, values);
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
          <${Field} label="Maximum message size (bytes)" hint="maxMsgSize" name="maxMsgSize" type="number" min="0"
            required initial=${initial.maxMsgSize} />
          <${Switch} label="Trace" name="trace" initial=${initial.trace} />
        </div>
      <//>
    <//>
    <${Card} title="Definition"><${Facts} of=${definition} /><//>`;
}
