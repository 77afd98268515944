/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.message;

import io.quorummq.core.LineSanitizer;
import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.message.DeadLetter;
import io.quorummq.core.message.DeadLetterEvent;
import io.quorummq.core.message.DeliveryFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.converter.AMQPMessageSupport;
import org.apache.activemq.artemis.utils.collections.TypedProperties;
import org.jspecify.annotations.Nullable;

/**
 * Records on a message each time that it was dead-lettered. The history has one line per event, with the time,
 * attempts, queue and reason separated by tabs.
 */
public final class DeadLetterHistory {
    private static final SimpleString PROPERTY = SimpleString.of("_AMQ_DEAD_LETTER_HISTORY");
    private static final SimpleString FAILURE = SimpleString.of("_AMQ_DEAD_LETTER_FAILURE");
    private static final SimpleString CONSUMER = SimpleString.of("_AMQ_DEAD_LETTER_CONSUMER");
    private static final SimpleString ERROR = SimpleString.of("_AMQ_DEAD_LETTER_ERROR");
    private static final int EVENTS_MAX = 10;
    private static final int TEXT_LENGTH_MAX = 200;
    private static final Pattern LINE = Pattern.compile("([0-9]{1,18})\t([0-9]{1,9})\t([^\t]{0,201})\t(.{0,201})");

    /** The properties that mark a message as a dead letter. */
    private static final List<SimpleString> MARKS = List.of(
            Message.HDR_ORIGINAL_QUEUE,
            Message.HDR_ORIGINAL_ADDRESS,
            Message.HDR_ORIG_MESSAGE_ID,
            Message.HDR_ORIG_ROUTING_TYPE,
            Message.HDR_ACTUAL_EXPIRY_TIME,
            MessageMapper.DEAD_LETTER_REASON,
            FAILURE,
            CONSUMER,
            ERROR);

    private DeadLetterHistory() {}

    /**
     * Returns the events, oldest first. Messages that Artemis itself or the first release dead-lettered have the marker
     * properties but no history line, so their event is derived from the properties.
     */
    public static List<DeadLetterEvent> of(Message message) {
        var events = recorded(message);
        var isExpiryRecorded = message.getBrokerProperty(Message.HDR_ACTUAL_EXPIRY_TIME) != null
                && !hasUnrecordedExpiry(events, message);
        if (events.isEmpty()
                || (message.getBrokerProperty(MessageMapper.DEAD_LETTER_REASON) == null && !isExpiryRecorded)) {
            MessageMapper.deadLetter(message)
                    .ifPresent(cause -> events.add(new DeadLetterEvent(deadLetteredMillis(message), cause, 0)));
        }
        return events;
    }

    private static boolean hasUnrecordedExpiry(List<DeadLetterEvent> events, Message message) {
        return message.getBrokerProperty(Message.HDR_ACTUAL_EXPIRY_TIME) instanceof Long expired
                && events.stream().noneMatch(event -> event.time() == expired);
    }

    /** Records in the copy of an expired message which queue it has left, because a divert overwrites that marker. */
    public static void keepExpirySource(Message expired, Message copy) {
        write(copy, of(expired));
        MessageEncoding.update(copy);
    }

    private static List<DeadLetterEvent> recorded(Message message) {
        return Objects.toString(message.getBrokerProperty(PROPERTY), "")
                .lines()
                .limit(EVENTS_MAX)
                .map(LINE::matcher)
                .filter(Matcher::matches)
                .map(line -> new DeadLetterEvent(
                        Long.parseLong(line.group(1)),
                        new DeadLetter(line.group(3), line.group(4)),
                        Integer.parseInt(line.group(2))))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /**
     * Returns the queue of the last event. A divert replaces the marker of the original queue with its own name.
     *
     * @param marked the value of that marker, which is preferred because the history shortens long names
     */
    static String lastQueue(Message message, String marked) {
        var events = recorded(message);
        var last = events.isEmpty() || hasUnrecordedExpiry(events, message)
                ? marked
                : events.getLast().cause().sourceQueue();
        return last.equals(LineSanitizer.of(marked, TEXT_LENGTH_MAX)) ? marked : last;
    }

    /** Restores the markers and the history of a dead letter from its annotations, which are all that a mirror sends. */
    public static void restoreFromAnnotations(AMQPMessage message) {
        if (annotation(message, Message.HDR_ORIGINAL_QUEUE) == null) {
            return;
        }
        Stream.concat(MARKS.stream(), Stream.of(PROPERTY)).forEach(name -> {
            var value = annotation(message, name);
            if (value instanceof String || value instanceof Long || value instanceof Byte) {
                TypedProperties.setObjectProperty(name, value, message.createExtraProperties());
            }
        });
    }

    private static @Nullable Object annotation(AMQPMessage message, SimpleString property) {
        return message.getAnnotation(annotationName(property));
    }

    private static SimpleString annotationName(SimpleString property) {
        return SimpleString.of(AMQPMessageSupport.toAnnotationName(property.toString()));
    }

    /** Returns when the message was dead-lettered, in milliseconds. */
    public static long deadLetteredMillis(Message letter) {
        return letter.getBrokerProperty(Message.HDR_ACTUAL_EXPIRY_TIME) instanceof Long expired
                ? expired
                : MessageMapper.enqueuedMillis(letter);
    }

    /** Writes the original's history, plus one more event, to the copy. */
    public static void add(Message original, Message copy, DeadLetterEvent event) {
        write(copy, Stream.concat(of(original).stream(), Stream.of(event)).toList());
    }

    /** Changes the names of the queues in the history and the markers. */
    static void rename(Message message, UnaryOperator<String> names) {
        var events = recorded(message);
        events.replaceAll(event -> new DeadLetterEvent(
                event.time(),
                new DeadLetter(
                        names.apply(event.cause().sourceQueue()), event.cause().reason()),
                event.attempts()));
        if (!events.isEmpty()) {
            write(message, events);
        }
        for (var mark : List.of(Message.HDR_ORIGINAL_QUEUE, Message.HDR_ORIGINAL_ADDRESS)) {
            var name = message.getBrokerProperty(mark);
            if (name != null) {
                message.setBrokerProperty(mark, SimpleString.of(names.apply(name.toString())));
            }
        }
    }

    /** Removes the dead-letter markers from a copy while keeping its history. */
    public static void clearDeadLetterMarkers(Message original, Message copy) {
        var events = of(original);
        if (events.isEmpty()) {
            return;
        }
        write(copy, events);
        MARKS.forEach(mark -> remove(copy, mark));
    }

    private static void remove(Message message, SimpleString mark) {
        if (message instanceof AMQPMessage amqp) {
            amqp.removeAnnotation(annotationName(mark));
            amqp.getExtraProperties().removeProperty(mark);
        } else {
            message.removeProperty(mark);
        }
    }

    /** Replaces what a new dead letter says about the last attempt. It must have a history. */
    public static void setLastFailure(Message letter, Optional<DeliveryFailure> failure) {
        List.of(FAILURE, CONSUMER, ERROR).forEach(mark -> remove(letter, mark));
        failure.ifPresent(last -> Map.of(FAILURE, last.kind().label(), CONSUMER, last.consumer(), ERROR, last.error())
                .forEach((mark, text) -> {
                    if (!text.isEmpty()) {
                        letter.setBrokerProperty(mark, SimpleString.of(text));
                    }
                }));
    }

    static Optional<DeliveryFailure> lastFailure(Message letter) {
        return DeliveryFailure.Kind.ofLabel(text(letter, FAILURE))
                .map(kind -> new DeliveryFailure(kind, text(letter, CONSUMER), text(letter, ERROR)));
    }

    private static String text(Message letter, SimpleString mark) {
        return Objects.toString(letter.getBrokerProperty(mark), "");
    }

    private static void write(Message message, List<DeadLetterEvent> events) {
        var lines = events.stream()
                .skip(Math.max(0, events.size() - EVENTS_MAX))
                .map(event -> event.time() + "\t" + event.attempts() + "\t"
                        + LineSanitizer.of(event.cause().sourceQueue(), TEXT_LENGTH_MAX) + "\t"
                        + LineSanitizer.of(event.cause().reason(), TEXT_LENGTH_MAX));
        message.setBrokerProperty(PROPERTY, SimpleString.of(lines.collect(Collectors.joining("\n"))));
    }
}
