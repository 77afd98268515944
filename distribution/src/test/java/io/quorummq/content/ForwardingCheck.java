/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static io.quorummq.content.ContentExamplesTest.connect;
import static io.quorummq.content.ContentExamplesTest.receive;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.model.Client.RejectedException;
import io.quorummq.queues.TestNode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Lets the client of each protocol send on what it has received, and checks that every protocol gets what that client saw. */
@SuppressWarnings("try") // See Link.
record ForwardingCheck(TestNode node, Choices choose, Findings failures) {
    private static final List<Wire> SENDERS = List.copyOf(EnumSet.range(Wire.AMQP, Wire.MQTT));
    private static final int EMPTY_POLLS_MAX = 30;

    void run(int count) throws Exception {
        var receivers = new EnumMap<Wire, Link>(Wire.class);
        try {
            for (var wire : Wire.values()) {
                receivers.put(wire, connect(node, wire));
            }
            for (var forwarder : SENDERS) {
                try (var link = connect(node, forwarder, choose.oneIn(2))) {
                    for (var number = 1; number <= count; number++) {
                        var original = send("via-" + forwarder, SENDERS.get(number % SENDERS.size()), number);
                        var seen = receive(link, "via-" + forwarder).get(0);
                        // What a conversion has added matters most when the message returns to its first protocol.
                        var receiver = choose.oneIn(2) ? original.sender() : choose.oneOf(Wire.values());
                        link.forward("onward-" + receiver);
                        var forwarded = new Specimen(forwarder, seen, ByteBuffer.allocate(0), false, false, 0);
                        check(original, forwarded, receiver, receivers.get(receiver));
                    }
                }
            }
        } finally {
            for (var link : receivers.values()) {
                link.close();
            }
        }
    }

    private Specimen send(String queue, Wire sender, int number) throws Exception {
        for (var rejections = 0; ; rejections++) {
            var message = new SpecimenGenerator(choose, sender).message(number, Math.min(choose.size(), 140_000), 0);
            if (!message.isNearLimit()) {
                try (var link = connect(node, sender, message.isCompressed())) {
                    link.send(queue, message);
                    return message;
                } catch (RejectedException e) {
                    assertThat(rejections).as("rejections, such as %s", e).isLessThan(20);
                }
            }
        }
    }

    private void check(Specimen original, Specimen forwarded, Wire receiver, Link link) throws Exception {
        var path = original.sender() + ">" + forwarded.sender() + ">" + receiver;
        for (var polls = 0; polls < EMPTY_POLLS_MAX; polls++) {
            for (var delivery : link.poll("onward-" + receiver)) {
                var route = new Route(0, Set.of(), receiver);
                // A part can also regain the form in which it was first sent.
                var differences = new ArrayList<>(new Oracle(forwarded, route).differences(delivery));
                differences.retainAll(new Oracle(original, route).differences(delivery));
                for (var part : differences) {
                    failures.add(
                            part.split(" ", 2)[0] + " differs",
                            path,
                            forwarded.content().difference(part, delivery) + "\n      " + original);
                }
                return;
            }
        }
        failures.add("not delivered", path, original.toString());
    }
}
