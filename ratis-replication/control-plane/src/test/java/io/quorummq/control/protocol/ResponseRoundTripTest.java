/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorummq.control.protocol.ClusterStatus.ReplicaStatus;
import io.quorummq.control.protocol.ClusterStatus.ShardStatus;
import io.quorummq.control.protocol.VerifyReport.ReplicaReport;
import io.quorummq.control.protocol.VerifyReport.ShardReport;
import io.quorummq.core.credential.Credential;
import io.quorummq.replication.peer.NodeAddress;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests that a client reads the response that a node wrote. */
final class ResponseRoundTripTest {
    @Test
    void statusKeepsUnknownValuesAndTheOrderOfItsMembers() {
        var replica = new ReplicaStatus(
                "n1", "u", "h:1", ReplicaStatus.LEADER, 5, 6, 0, ClusterStatus.UNKNOWN, null, "ok", 2, null);
        var status = new ClusterStatus(
                "c",
                List.of(new ShardStatus("0", "n1", 7, List.of(replica)), new ShardStatus("1", null, 8, List.of())),
                List.of("a warning"),
                1);

        assertThat(roundTrip(status, ClusterStatus.class)).isEqualTo(status);
        assertThat(JsonCodec.text(status))
                .startsWith(
                        "{\"cluster\":\"c\",\"shards\":[{\"shard\":\"0\",\"leader\":\"n1\",\"term\":7,\"replicas\":[{"
                                + "\"id\":\"n1\"")
                .contains("\"leader\":null");
    }

    @Test
    void verifyReportKeepsTheDamage() {
        var report = new VerifyReport(
                false,
                List.of(new ShardReport("0", 9, List.of(new ReplicaReport("n1", "ab", "damaged", List.of("f at 0"))))));

        assertThat(roundTrip(report, VerifyReport.class)).isEqualTo(report);
    }

    @Test
    void admissionKeepsTheIdentityAndTheAddress() {
        var admitted = new AdmissionResponse("n2", new UUID(1, 2), new NodeAddress("127.0.0.1", 7401));

        assertThat(roundTrip(admitted, AdmissionResponse.class)).isEqualTo(admitted);
    }

    @Test
    void credentialsKeepQuotesAndBackslashes() {
        var credentials = List.of(new Credential("AKIDa", "k"), new Credential("b", "\"\\"));

        assertThat(roundTrip(CredentialListing.of(credentials), CredentialListing.class)
                        .credentials())
                .isEqualTo(credentials);
    }

    @Test
    void memberOfTheWrongTypeIsRejected() {
        var listing = "{\"records\":[{\"name\":\"acme\",\"created\":1,\"shard\":\"two\"}]}";

        assertThatIllegalArgumentException()
                .isThrownBy(() -> JsonCodec.parse(listing, TenantListing.class))
                .withMessageContaining("shard is missing or is not a number");
    }

    @Test
    void invalidCredentialIsRejectedWhenItIsParsed() {
        var listing = "{\"credentials\":[{\"secretId\":\"a\",\"secretKey\":\"k\",\"tenant\":\"no such name\"}]}";

        assertThatIllegalArgumentException().isThrownBy(() -> JsonCodec.parse(listing, CredentialListing.class));
    }

    private static <T> T roundTrip(T response, Class<T> type) {
        return JsonCodec.parse(JsonCodec.bytes(response), type);
    }
}
