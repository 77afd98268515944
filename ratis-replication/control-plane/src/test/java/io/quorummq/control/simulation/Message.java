/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.core.tenant.TenantName;
import io.quorummq.replication.store.FileName;
import java.util.List;
import java.util.stream.Collectors;

/** A message for a name of one tenant. Tenants that had the same name are told apart by their creation times. */
record Message(TenantName tenant, long createdMillis, String name, int id) {
    static final FileName FILE = new FileName("engine/messages");

    static List<Message> parse(String text) {
        return text.lines()
                .map(line -> line.split(" ", -1))
                .map(words -> new Message(
                        new TenantName(words[0]), Long.parseLong(words[1]), words[2], Integer.parseInt(words[3])))
                .toList();
    }

    static String text(List<Message> messages) {
        return messages.stream()
                .map(one -> one.tenant + " " + one.createdMillis + " " + one.name + " " + one.id + "\n")
                .collect(Collectors.joining());
    }
}
