/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.admin.console.ClusterProblems;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.ConfigApplyRequest;
import io.quorummq.control.protocol.AdminRequests.ConfigDiffRequest;
import io.quorummq.control.protocol.AdminRequests.CredentialRequest;
import io.quorummq.control.protocol.AdminRequests.RevisionRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ClusterOverview;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.ConfigRevision;
import io.quorummq.control.protocol.CredentialChange;
import io.quorummq.control.protocol.CredentialListing;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.core.artemis.configuration.BrokerDocument;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.json.Json;
import io.quorummq.rest.api.Administration;
import io.quorummq.rest.api.ProblemType;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Performs the administrative requests of the REST API with the commands that the command line sends to the peer port.
 *
 * @param self the node whose {@code broker.xml} is compared with a submitted one
 */
record RestAdministration(
        String self, Function<ClusterRequest, CompletableFuture<byte[]>> cluster, BooleanSupplier hasPermissions)
        implements Administration {

    @Override
    public CompletionStage<List<Credential>> users() {
        return send(Call.of(AdminCommands.CREDENTIAL_LIST)).thenApply(CredentialListing::credentials);
    }

    @Override
    public boolean enforcesRoles() {
        return hasPermissions.getAsBoolean();
    }

    @Override
    public CompletionStage<?> addUser(Credential user, String by) {
        return send(AdminCommands.addCredential(user).by(by));
    }

    @Override
    public CompletionStage<?> changeUser(String name, UserChange change, String by) {
        var update = new CredentialChange(
                change.roles(), change.isOlderKeyRemoved(), change.newKey(), change.near(), change.isConfirmed());
        var calls = update.withOverlap(change.overlaps()).calls(name, change.ifRevision());
        var done = send(calls.getFirst().by(by));
        for (var call : calls.subList(1, calls.size())) {
            done = done.thenCompose(previous -> send(call.by(by)).exceptionally(failure -> {
                throw ProblemType.OUTCOME_UNKNOWN.because(
                        "The new key was added, but the previous key may still be valid. Repeat the request.");
            }));
        }
        return done;
    }

    @Override
    public CompletionStage<?> removeUser(String name, String by) {
        return send(Call.of(AdminCommands.CREDENTIAL_REMOVE, new CredentialRequest(name))
                .by(by));
    }

    @Override
    public CompletionStage<Map<String, Object>> status(boolean withIds) {
        return send(AdminCommands.status(false))
                .thenApply(status -> withIds ? status : status.withoutIds())
                .thenCompose(status -> ClusterOverview.of(status, cluster))
                .thenApply(ClusterOverview::members);
    }

    @Override
    public CompletionStage<Map<String, Object>> revision(@Nullable Long number, boolean hasSecrets) {
        return send(Call.of(AdminCommands.CONFIG_SHOW, new RevisionRequest(number)))
                .thenApply(text -> {
                    var revision = ConfigRevision.parse(text);
                    var members = members(revision.header());
                    members.put(
                            "xml",
                            hasSecrets
                                    ? revision.xml()
                                    : BrokerDocument.parse(revision.xml())
                                            .masked()
                                            .text());
                    return members;
                });
    }

    @Override
    public CompletionStage<Map<String, Object>> history() {
        return send(Call.of(AdminCommands.CONFIG_HISTORY)).thenApply(RestAdministration::members);
    }

    @Override
    public CompletionStage<Map<String, Object>> diff(String xml) {
        return send(Call.of(AdminCommands.CONFIG_DIFF, new ConfigDiffRequest(xml, self)))
                .thenApply(RestAdministration::members);
    }

    @Override
    public CompletionStage<Map<String, Object>> apply(
            String xml, long expected, boolean isConfirmed, @Nullable Long restored, String by) {
        var request = new ConfigApplyRequest(xml, self, expected, isConfirmed, restored);
        return send(Call.of(AdminCommands.CONFIG_APPLY, request).by(by)).thenApply(RestAdministration::members);
    }

    private static Map<String, Object> members(Record response) {
        return Json.parse(JsonCodec.bytes(response));
    }

    private <R> CompletableFuture<R> send(Call<R> call) {
        return ClusterProblems.send(call, cluster);
    }
}
