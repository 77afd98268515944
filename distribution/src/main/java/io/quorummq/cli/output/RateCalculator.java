/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.output;

import io.quorummq.cmqclient.PagedListAction;
import io.quorummq.cmqclient.ResponseRow;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Computes rates from the totals in successive responses to a CLI listing that is refreshed repeatedly, for example
 * {@code addedPerSecond} from {@code addedTotal}.
 */
public final class RateCalculator {
    private static final String TOTAL = "Total";

    private final String key;
    private final Map<String, ResponseRow> before = new HashMap<>();
    private long beforeMillis;

    /**
     * Creates the calculator.
     *
     * @param key the member that identifies a row
     */
    public RateCalculator(String key) {
        this.key = key;
    }

    public List<ResponseRow> addTo(PagedListAction.ListResult now) {
        var rows = now.rows().stream()
                .map(row -> withRates(row, now.timeMillis() - beforeMillis))
                .toList();
        before.clear();
        now.rows().forEach(row -> before.put(row.text(key), row));
        beforeMillis = now.timeMillis();
        return rows;
    }

    private ResponseRow withRates(ResponseRow row, long millis) {
        var earlier = before.get(row.text(key));
        if (earlier == null || millis <= 0) {
            return row;
        }
        var members = new LinkedHashMap<>(row.members());
        for (var name : row.members().keySet()) {
            if (name.endsWith(TOTAL)) {
                var more = row.number(name) - earlier.number(name);
                if (more < 0) {
                    return row; // The counters were reset by a leader change.
                }
                members.put(name.replace(TOTAL, "PerSecond"), Math.round(10_000.0 * more / millis) / 10.0);
            }
        }
        return new ResponseRow(members);
    }
}
