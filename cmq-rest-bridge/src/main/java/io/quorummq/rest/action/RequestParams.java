/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import io.quorummq.core.CmqError;
import io.quorummq.core.Page;
import io.quorummq.core.Precondition;
import io.quorummq.core.message.NameRules;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.topic.SubscriptionName;
import io.quorummq.core.topic.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The named parameters of one request. Every getter rejects an invalid value with the CMQ error that names the
 * parameter.
 */
public final class RequestParams {
    private final Map<String, String> values;
    private final Optional<Page.Window> window;
    private final Consumer<String> onRead;
    private final @Nullable Object parsed;

    /**
     * Wraps the given parameters.
     *
     * @param values the decoded parameters; not copied, and must not be modified afterwards
     */
    public RequestParams(Map<String, String> values) {
        this(values, Optional.empty());
    }

    /** Wraps the parameters of a request that may have a {@linkplain #window() window}. */
    public RequestParams(Map<String, String> values, Optional<Page.Window> window) {
        this(values, window, name -> {}, null);
    }

    private RequestParams(
            Map<String, String> values,
            Optional<Page.Window> window,
            Consumer<String> onRead,
            @Nullable Object parsed) {
        this.parsed = parsed;
        this.values = values;
        this.window = window;
        this.onRead = onRead;
    }

    /** Returns the same parameters, which report the name of each one whose value is read. */
    public RequestParams reportingReadsTo(Consumer<String> listener) {
        return new RequestParams(values, window, listener, parsed);
    }

    public RequestParams withParsed(@Nullable Object body) {
        return new RequestParams(values, window, onRead, body);
    }

    /** Returns the body as its protocol has parsed it, if this node has received the request, so that it need not be parsed again. */
    public <T> Optional<T> parsed(Class<T> type) {
        return Optional.ofNullable(type.cast(parsed));
    }

    /** Returns the parameters that an action derives from these. Their reads are reported to the same listener. */
    public RequestParams derived(Map<String, String> others) {
        return new RequestParams(others, Optional.empty(), onRead, null);
    }

    /**
     * Returns the items of its list that this shard contributes to a {@linkplain Route.Merged merged} reply, which
     * replace the requested page. Empty unless another shard asks; a client cannot set it.
     */
    public Optional<Page.Window> window() {
        return window;
    }

    /** Returns whether a list may leave out the shards that are unavailable, instead of failing. */
    public boolean allowsPartial() {
        return flag("allowPartial").orElse(0) == 1;
    }

    /** Returns the condition of a change or a deletion. */
    public Precondition precondition() {
        return new Precondition(texts(Precondition.PARAMETER));
    }

    /** Returns all parameters as received, for verifying the signature. */
    public Map<String, String> all() {
        return values;
    }

    /** Returns the value of a parameter. An empty value counts as absent. */
    public Optional<String> text(String name) {
        onRead.accept(name);
        return Optional.ofNullable(values.get(name)).filter(value -> !value.isEmpty());
    }

    /** Returns whether the parameter is present with an empty value, which most parameters treat as absent. */
    public boolean isEmpty(String name) {
        return "".equals(values.get(name));
    }

    /** Returns the value of a required parameter. Fails with 4000/10390 if it is missing. */
    public String required(String name) {
        return text(name).orElseThrow(() -> CmqError.MISSING_PARAMETER.naming(name));
    }

    /**
     * Returns the body of a single message. Fails with 4000/10120 if it is empty and with 4000/10390 if it is missing.
     */
    public String messageBody() {
        if (isEmpty("msgBody")) {
            throw CmqError.EMPTY_BODY.exception();
        }
        return required("msgBody");
    }

    /** Returns a required queue name. */
    public QueueName queueName(String name) {
        var value = required(name);
        NameRules.requireValid(value, CmqError.QUEUE_NAME_FORMAT, name);
        return new QueueName(value);
    }

    /** Returns the required topic name. CMQ's documentation also spells this parameter with a capital letter. */
    public TopicName topicName() {
        return new TopicName(topicText());
    }

    /** Works like {@link #topicName}, but accepts any name. */
    public String topicText() {
        return text("topicName").or(() -> text("TopicName")).orElseGet(() -> required("topicName"));
    }

    /**
     * Returns the required subscription name. The Go SDKs append a space to the parameter's name when they change a
     * subscription.
     */
    public SubscriptionName subscriptionName() {
        return new SubscriptionName(text("subscriptionName ").orElseGet(() -> required("subscriptionName")));
    }

    /**
     * Returns an optional integer. Fails with 4000/10360 if the value is not an integer and with 4000/10350 if it
     * exceeds 32 bits.
     */
    public OptionalInt integer(String name) {
        var value = text(name);
        if (value.isEmpty()) {
            return OptionalInt.empty();
        }
        var number = wholeNumber(name, value.get());
        if (number < Integer.MIN_VALUE || number > Integer.MAX_VALUE) {
            throw CmqError.OUT_OF_RANGE.because(name, value.get());
        }
        return OptionalInt.of((int) number);
    }

    /**
     * Returns the value, which must be one of the given words and defaults to the first. Fails with 4000/10350
     * otherwise.
     */
    public String oneOf(String name, String... words) {
        var word = text(name).orElse(words[0]);
        if (!List.of(words).contains(word)) {
            throw CmqError.OUT_OF_RANGE.because(name, word, String.join(", ", words));
        }
        return word;
    }

    /**
     * Returns an optional flag as 1 or 0. Also accepts true and false, which some SDKs send, and fails with 4000/10360
     * otherwise.
     */
    public OptionalInt flag(String name) {
        return text(name).stream()
                .mapToInt(value -> switch (value.toLowerCase(Locale.ROOT)) {
                    case "1", "true" -> 1;
                    case "0", "false" -> 0;
                    default -> throw CmqError.WRONG_TYPE.because(name, value, "1 or true, 0 or false");
                })
                .findFirst();
    }

    /** Works like {@link #integer}, but for 64 bits. */
    public OptionalLong longInteger(String name) {
        return text(name).stream().mapToLong(value -> wholeNumber(name, value)).findFirst();
    }

    /** Returns an optional integer within the given inclusive range. Fails with 4000/10350 if it is out of range. */
    public OptionalLong within(String name, long min, long max) {
        var value = longInteger(name);
        if (value.isPresent() && (value.getAsLong() < min || value.getAsLong() > max)) {
            throw CmqError.OUT_OF_RANGE.because(name, value.getAsLong(), min + " to " + max);
        }
        return value;
    }

    /** Returns a required 64-bit integer. */
    public long requiredLong(String name) {
        return wholeNumber(name, required(name));
    }

    /** Returns an optional unsigned 64-bit integer. Fails with 4000/10360 if the value is not one. */
    public Optional<Long> unsignedLong(String name) {
        return text(name).map(value -> {
            if (!isDigits(value, 0)) {
                throw CmqError.WRONG_TYPE.because(name, value);
            }
            try {
                return Long.parseUnsignedLong(value);
            } catch (NumberFormatException beyond64Bits) {
                throw CmqError.OUT_OF_RANGE.because(name, value);
            }
        });
    }

    /**
     * Returns the elements {@code name.n} in index order. The index must start at 0 or 1 and have no gaps (4000/10380).
     * Also fails if an index is not a number (4000/10310), if there are more than {@code max} elements (4000/10370), or
     * if there are none (4000/10390). An element may be empty.
     */
    public List<String> array(String name, int max) {
        var elements = numbered(name);
        if (elements.isEmpty()) {
            throw CmqError.MISSING_PARAMETER.naming(name + ".n");
        }
        if (elements.size() > max) {
            throw CmqError.BATCH_SIZE.because(name, elements.size(), "1 to " + max);
        }
        return inOrder(name, elements);
    }

    /**
     * Returns the elements of an optional array: the values of {@code name.n}, and that of plain {@code name}, which
     * callers use for a single element. An empty value counts as absent.
     */
    public List<String> texts(String name) {
        var elements = numbered(name);
        var given = elements.isEmpty() ? List.<String>of() : inOrder(name, elements);
        return Stream.concat(text(name).stream(), given.stream().filter(value -> !value.isEmpty()))
                .toList();
    }

    private SortedMap<Integer, String> numbered(String name) {
        var elements = new TreeMap<Integer, String>();
        for (var parameter : values.entrySet()) {
            var key = parameter.getKey();
            if (key.length() > name.length() && key.charAt(name.length()) == '.' && key.startsWith(name)) {
                onRead.accept(key);
                elements.put(index(key, name.length() + 1), parameter.getValue());
            }
        }
        return elements;
    }

    private static List<String> inOrder(String name, SortedMap<Integer, String> elements) {
        var first = elements.firstKey();
        if (first > 1 || elements.lastKey() - first != elements.size() - 1) {
            throw CmqError.NOT_CONSECUTIVE.because(name, elements.keySet(), "from 0 or 1 without a gap");
        }
        return new ArrayList<>(elements.values());
    }

    private static int index(String key, int from) {
        var canonical = key.length() - from == 1 || (key.length() > from && key.charAt(from) != '0');
        if (!canonical || key.length() - from > 9 || !isDigits(key, from)) {
            throw CmqError.PARAMETER_KEY_FORMAT.naming(key);
        }
        return Integer.parseInt(key.substring(from));
    }

    private static long wholeNumber(String name, String value) {
        var digitsFrom = value.charAt(0) == '-' ? 1 : 0;
        if (!isDigits(value, digitsFrom)) {
            throw CmqError.WRONG_TYPE.because(name, value);
        }
        try {
            return Long.parseLong(value);
        } catch (NumberFormatException beyond64Bits) {
            throw CmqError.OUT_OF_RANGE.because(name, value);
        }
    }

    private static boolean isDigits(String value, int from) {
        for (var i = from; i < value.length(); i++) {
            if (value.charAt(i) < '0' || value.charAt(i) > '9') {
                return false;
            }
        }
        return value.length() > from;
    }
}
