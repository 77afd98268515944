/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.replication.identity.Member;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemberAddressMonitorTest {
    /**
     * Each word of the history is one DNS response, each digit in it is an IP address, and {@code ?} is a failed
     * lookup.
     */
    @ParameterizedTest
    @CsvSource({"1 1, 0", "? 1, 0", "1 ? 1, 0", "12 21, 0", "1 12, 0", "1 2 2, 1", "1 ? 2, 1", "1 12 2, 1"})
    void reconnectsOnlyWhenAddressIsReplaced(String history, int times) {
        var answers = new ArrayDeque<>(List.of(history.split(" ")));
        var members = List.of(new Member(UUID.randomUUID(), "n2", "second", 7400));
        var reconnected = new ArrayList<Member>();
        var moved = new MemberAddressMonitor(host -> addresses(answers.remove()), reconnected::add);

        while (!answers.isEmpty()) {
            moved.checkAddresses(members);
        }

        assertThat(reconnected).hasSize(times);
    }

    private static InetAddress[] addresses(String answer) throws UnknownHostException {
        if (answer.equals("?")) {
            throw new UnknownHostException();
        }
        var addresses = new InetAddress[answer.length()];
        for (var i = 0; i < addresses.length; i++) {
            addresses[i] = InetAddress.getByName("127.0.0." + answer.charAt(i));
        }
        return addresses;
    }
}
