/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.sqs;

import io.quorummq.core.CmqException;
import io.quorummq.rest.action.Reply;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

/** The entries of a batch request, and the result of each. */
final class Batch {
    static final int ENTRIES_MAX = 10;

    private static final Pattern ID = Pattern.compile("[\\w-]{1,80}");

    private final List<SqsInput> entries;
    private final List<Map<String, Object>> successful = new ArrayList<>();
    private final List<Map<String, Object>> failed = new ArrayList<>();

    /** Rejects the whole request unless it has 1 to 10 entries with distinct, valid IDs. */
    Batch(SqsInput request) {
        entries = request.objects("Entries");
        if (entries.isEmpty() || entries.size() > ENTRIES_MAX) {
            throw (entries.isEmpty() ? SqsError.EMPTY_BATCH_REQUEST : SqsError.TOO_MANY_ENTRIES)
                    .because("number of Entries", entries.size(), "1 to " + ENTRIES_MAX);
        }
        var ids = new HashSet<String>();
        for (var entry : entries) {
            var id = entry.text("Id").orElse("");
            if (!ID.matcher(id).matches()) {
                throw SqsError.INVALID_BATCH_ENTRY_ID.because(
                        "Id", id, "1 to 80 letters, digits, hyphens and underscores");
            }
            if (!ids.add(id)) {
                throw SqsError.BATCH_ENTRY_IDS_NOT_DISTINCT.because("Id", id, "each ID once");
            }
        }
    }

    /** An entry with what has been made of it. */
    record Item<T>(SqsInput entry, T value) {}

    List<Item<SqsInput>> items() {
        return entries.stream().map(entry -> new Item<>(entry, entry)).toList();
    }

    /** Applies a step to each item. An item that it rejects has failed, and is left out of the result. */
    <T, R> List<Item<R>> each(List<Item<T>> items, Function<T, R> step) {
        var results = new ArrayList<Item<R>>();
        for (var item : items) {
            try {
                results.add(new Item<>(item.entry(), step.apply(item.value())));
            } catch (CmqException rejection) {
                var error = SqsError.of(rejection.details());
                failed.add(Map.of(
                        "Id",
                        item.entry().required("Id"),
                        "Code",
                        error.code(),
                        "Message",
                        SqsError.messageOf(rejection.details()),
                        "SenderFault",
                        error.isSenderFault()));
            }
        }
        return results;
    }

    void succeed(Item<?> item, Map<String, Object> result) {
        var members = new LinkedHashMap<>(result);
        members.put("Id", item.entry().required("Id"));
        successful.add(members);
    }

    Reply reply() {
        return Reply.of(Map.of("Successful", successful, "Failed", failed));
    }
}
