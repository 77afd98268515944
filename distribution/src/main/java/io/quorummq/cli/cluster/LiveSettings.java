/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import io.quorummq.cli.client.RestClient;
import io.quorummq.cluster.ClusterConnector;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.ConfigApplyRequest;
import io.quorummq.control.protocol.AdminRequests.ConfigDiffRequest;
import io.quorummq.control.protocol.AdminRequests.RevisionRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ConfigHistory;
import io.quorummq.control.protocol.ConfigReport;
import io.quorummq.control.protocol.ConfigRevision;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.core.json.Json;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The cluster's live settings, as a {@code config} command reaches them. */
interface LiveSettings extends AutoCloseable {

    ConfigReport diff(String xml);

    /**
     * Applies a document.
     *
     * @param expected the revision that must still be in effect
     * @param restored the revision to which a rollback returns
     */
    ConfigReport apply(String xml, long expected, boolean isConfirmed, @Nullable Long restored);

    ConfigHistory history();

    /** Returns a revision with its passwords, which for null is the one in effect. */
    ConfigRevision revision(@Nullable Long number);

    /** Returns the settings in effect, whose passwords may be masked. */
    default String currentXml() {
        return revision(null).xml();
    }

    @Override
    default void close() {}

    /** Uses the peer port. */
    record OfInstance(ClusterConnector.Session session) implements LiveSettings {

        @Override
        public ConfigReport diff(String xml) {
            var request = new ConfigDiffRequest(xml, session.cluster().self());
            return session.client().call(Call.of(AdminCommands.CONFIG_DIFF, request));
        }

        @Override
        public ConfigReport apply(String xml, long expected, boolean isConfirmed, @Nullable Long restored) {
            var request = new ConfigApplyRequest(xml, session.cluster().self(), expected, isConfirmed, restored);
            return session.client().call(Call.of(AdminCommands.CONFIG_APPLY, request));
        }

        @Override
        public ConfigHistory history() {
            return session.client().call(Call.of(AdminCommands.CONFIG_HISTORY));
        }

        @Override
        public ConfigRevision revision(@Nullable Long number) {
            return ConfigRevision.parse(
                    session.client().call(Call.of(AdminCommands.CONFIG_SHOW, new RevisionRequest(number))));
        }

        @Override
        public void close() {
            session.close();
        }
    }

    /** Uses the REST API. */
    record Remote(RestClient rest) implements LiveSettings {

        @Override
        public ConfigReport diff(String xml) {
            return parse(rest.call("POST", "config/diff", Map.of("xml", xml)), ConfigReport.class);
        }

        @Override
        public ConfigReport apply(String xml, long expected, boolean isConfirmed, @Nullable Long restored) {
            var members = new HashMap<String, Object>(
                    Map.of("xml", xml, "expectedRevision", expected, "confirm", isConfirmed));
            if (restored != null) {
                members.put("restoredRevision", restored);
            }
            return parse(rest.call("PUT", "config", members), ConfigReport.class);
        }

        @Override
        public ConfigHistory history() {
            return parse(rest.get("config/history"), ConfigHistory.class);
        }

        @Override
        public ConfigRevision revision(@Nullable Long number) {
            var response = rest.get("config?passwords=show" + (number == null ? "" : "&revision=" + number));
            var header = parse(response, ConfigRevision.Header.class);
            return new ConfigRevision(
                    header.number(), header.time(), header.author(), header.summary(), response.text("xml"));
        }

        @Override
        public String currentXml() {
            return rest.get("config").text("xml");
        }

        private static <T> T parse(ResponseRow response, Class<T> type) {
            return JsonCodec.parse(Json.bytes(response.members()), type);
        }
    }
}
