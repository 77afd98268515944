/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.control.protocol.BackupResponse;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.ConfigRevision;
import io.quorummq.control.protocol.CredentialListing;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.protocol.TenantListing;
import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.ErrorDetails;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.json.Json;
import java.io.IOException;
import java.net.URLClassLoader;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Tests that the responses to cluster commands have the encodings of release 0.3.0, by comparing with its classes. */
final class ResponseCompatibilityTest {
    /** Commands print these with {@code --json}, so even the order of their members stays. */
    private static final Set<String> PRINTED = Set.of(
            "ClusterStatus", "ConfigHistory", "OutboxListing", "PlacementStatus", "ShardListing", "VerifyReport");

    private static URLClassLoader old;

    @BeforeAll
    static void load() throws IOException {
        old = OldRelease.classLoader(ReleaseFixtures.V0_3_0);
    }

    @AfterAll
    static void close() throws IOException {
        old.close();
    }

    @ParameterizedTest
    @CsvFileSource(resources = "/old-release-files/0.3.0/node-responses.txt", delimiter = '|', quoteCharacter = '`')
    void bothVersionsReadAndWriteTheSameJson(String name, String sample) throws Exception {
        var type = Class.forName(JsonCodec.class.getPackageName() + "." + name);
        var oldType = old.loadClass("io.quorummq.cluster." + name);
        var oldValue = oldType.getMethod("parse", byte[].class).invoke(null, (Object) sample.getBytes(UTF_8));
        var oldBytes = (byte[]) oldType.getMethod("bytes").invoke(oldValue);

        var value = JsonCodec.parse(sample, type);

        assertThat(Json.parse(JsonCodec.bytes(value))).isEqualTo(Json.parse(oldBytes));
        assertThat(JsonCodec.text(JsonCodec.parse(oldBytes, type))).isEqualTo(JsonCodec.text(value));
        if (PRINTED.contains(name)) {
            assertThat(JsonCodec.text(value)).isEqualTo(new String(oldBytes, UTF_8));
        }
    }

    @Test
    void oldReleaseIgnoresTheVersionAndBackupAgeOfANode() throws Exception {
        var added = ",\"version\":\"1.0\",\"backupAgeSeconds\":9";
        var json = """
                {"cluster":"c","shards":[{"shard":"0","leader":"n1","term":7,"replicas":[{"id":"n1","uuid":"u",
                "address":"h:1","role":"leader","applied":5,"fsynced":6,"lagEntries":0,"lagBytes":0,"state":"ok",
                "clockAheadSeconds":0.0,"level":4,"diskFreeBytes":3,"diskTotalBytes":4,"console":""%s}]}],
                "warnings":[],"level":4}""".formatted(added);
        var written = JsonCodec.text(JsonCodec.parse(json, ClusterStatus.class));

        var oldType = old.loadClass("io.quorummq.cluster.ClusterStatus");
        var oldValue = oldType.getMethod("parse", byte[].class).invoke(null, (Object) written.getBytes(UTF_8));

        assertThat(written).contains(added);
        assertThat(new String((byte[]) oldType.getMethod("bytes").invoke(oldValue), UTF_8))
                .isEqualTo(written.replace(added, ""));
    }

    @Test
    void backupWithoutCountHasOneShard() {
        assertThat(JsonCodec.parse("{\"shard\":\"0\",\"index\":9,\"hash\":\"ab\"}", BackupResponse.class))
                .isEqualTo(new BackupResponse("0", 9, "ab", 1));
    }

    @Test
    void credentialOfTheFirstReleaseIsUnrestricted() {
        var listing = JsonCodec.parse(
                "{\"credentials\":[{\"secretId\":\"a\",\"secretKey\":\"k\"}]}", CredentialListing.class);

        assertThat(listing.credentials()).containsExactly(new Credential("a", "k").withFullAccess());
    }

    @Test
    void rejectionOfTenantChangeIsOneMember() {
        var json = "{\"rejection\":\"it has queues\"}";
        var rejection = JsonCodec.parse(json, TenantListing.class);

        assertThat(JsonCodec.text(rejection)).isEqualTo(json);
        assertThatThrownBy(rejection::orThrow).isInstanceOf(CmqException.class).hasMessageContaining("it has queues");
    }

    @Test
    void rejectionOfTenantChangeHasItsKindFromThatFeatureLevel() {
        var error = CmqError.PARAMETERS_ERROR.because("tenant", "a").withKind(ErrorKind.TENANT_IN_USE);

        var before = JsonCodec.text(TenantListing.rejecting(error, needed -> needed < FeatureLevel.ERROR_KINDS));
        var after = JsonCodec.text(TenantListing.rejecting(error, FeatureLevel.LATEST));

        assertThat(before).doesNotContain(ErrorDetails.MEMBER);
        assertThatThrownBy(JsonCodec.parse(after, TenantListing.class)::orThrow)
                .isInstanceOfSatisfying(
                        CmqException.class, read -> assertThat(read.details()).isEqualTo(error.details()));
    }

    @Test
    void storedRevisionKeepsItsText() {
        var text = "{\"revision\":2,\"timeMillis\":1700000000123,\"author\":\"a\",\"summary\":\"s\"}\n<core/>";

        assertThat(ConfigRevision.parse(text).text()).isEqualTo(text);
    }
}
