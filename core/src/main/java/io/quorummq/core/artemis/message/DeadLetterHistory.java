/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message;

import io.quorummq.core.OneLine;
import io.quorummq.core.message.DeadLetter;
import io.quorummq.core.message.DeadLetterEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.converter.AMQPMessageSupport;

/** The times that a message became a dead letter, which it carries along: a line each, with time, attempts, queue and reason between tabs. */
public final class DeadLetterHistory {
    private static final SimpleString PROPERTY = SimpleString.of("_AMQ_DEAD_LETTER_HISTORY");
    private static final int EVENTS_MAX = 10;
    private static final int TEXT_LENGTH_MAX = 200;
    private static final Pattern LINE = Pattern.compile("([0-9]{1,18})\t([0-9]{1,9})\t([^\t]{0,201})\t(.{0,201})");

    /** What makes a message a dead letter. */
    private static final List<SimpleString> MARKS = List.of(
            Message.HDR_ORIGINAL_QUEUE,
            Message.HDR_ORIGINAL_ADDRESS,
            Message.HDR_ORIG_MESSAGE_ID,
            Message.HDR_ORIG_ROUTING_TYPE,
            Message.HDR_ACTUAL_EXPIRY_TIME,
            MessageMapper.DEAD_LETTER_REASON);

    private DeadLetterHistory() {}

    /** The oldest first. What Artemis moves by itself, and what the first release did, has its marks and no line. */
    public static List<DeadLetterEvent> of(Message message) {
        var events = Objects.toString(message.getBrokerProperty(PROPERTY), "")
                .lines()
                .limit(EVENTS_MAX)
                .map(LINE::matcher)
                .filter(Matcher::matches)
                .map(line -> new DeadLetterEvent(
                        Long.parseLong(line.group(1)),
                        new DeadLetter(line.group(3), line.group(4)),
                        Integer.parseInt(line.group(2))))
                .collect(Collectors.toCollection(ArrayList::new));
        if (events.isEmpty() || message.getBrokerProperty(MessageMapper.DEAD_LETTER_REASON) == null) {
            MessageMapper.deadLetter(message)
                    .ifPresent(cause -> events.add(new DeadLetterEvent(since(message), cause, 0)));
        }
        return events;
    }

    /** When a dead letter became one, in milliseconds. */
    public static long since(Message letter) {
        return letter.getBrokerProperty(Message.HDR_ACTUAL_EXPIRY_TIME) instanceof Long expired
                ? expired
                : MessageMapper.enqueuedMillis(letter);
    }

    /** Gives a copy the history of its original, which that of a large AMQP message lacks, and one more event. */
    public static void add(Message original, Message copy, DeadLetterEvent event) {
        write(copy, Stream.concat(of(original).stream(), Stream.of(event)).toList());
    }

    /** Has a copy be no dead letter any more; it keeps its history. */
    public static void revive(Message original, Message copy) {
        var events = of(original);
        if (events.isEmpty()) {
            return;
        }
        write(copy, events);
        for (var mark : MARKS) {
            if (copy instanceof AMQPMessage amqp) {
                amqp.removeAnnotation(SimpleString.of(AMQPMessageSupport.toAnnotationName(mark.toString())));
                amqp.getExtraProperties().removeProperty(mark);
            } else {
                copy.removeProperty(mark);
            }
        }
    }

    private static void write(Message message, List<DeadLetterEvent> events) {
        var lines = events.stream()
                .skip(Math.max(0, events.size() - EVENTS_MAX))
                .map(event -> event.time() + "\t" + event.attempts() + "\t"
                        + OneLine.of(event.cause().sourceQueue(), TEXT_LENGTH_MAX) + "\t"
                        + OneLine.of(event.cause().reason(), TEXT_LENGTH_MAX));
        message.setBrokerProperty(PROPERTY, SimpleString.of(lines.collect(Collectors.joining("\n"))));
    }
}
