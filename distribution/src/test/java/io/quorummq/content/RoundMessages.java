/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import io.quorummq.content.Content.Serialized;
import io.quorummq.content.Content.Untyped;
import io.quorummq.content.Route.Step;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.AbstractMap.SimpleEntry;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The batches of a round, and the numbers of the messages that the node has confirmed for each route. The recordings of
 * releases have them as a file, which names only classes of the JDK and does not depend on the generator.
 */
record RoundMessages(List<List<Specimen>> batches, Map<Route, Set<Integer>> confirmed) {
    /** Has room for values with 1,000 levels. */
    static final int STACK_BYTES = 16 << 20;

    private static final int JOURNAL_FILE_BYTES = 10 << 20;

    /**
     * Generates a round. One batch is only stored, and each step has another, which may take further steps.
     *
     * @param isRecorded whether the messages must never expire, and must fit into a small archive
     */
    static RoundMessages generate(long seed, int round, int batchSize, boolean isRecorded) throws Exception {
        var choose = new Choices(new SplittableRandom(new SplittableRandom(seed).nextLong() + round), isRecorded);
        return withDeepStack(() -> {
            var messages = new RoundMessages(new ArrayList<>(), new LinkedHashMap<>());
            messages.addBatch(choose, Set.of(), batchSize, round > 0);
            for (var step : Step.values()) {
                var steps = EnumSet.allOf(Step.class);
                steps.removeIf(other -> other != step && !choose.oneIn(4));
                messages.addBatch(choose, steps, batchSize, round > 0);
            }
            return messages;
        });
    }

    private void addBatch(Choices choose, Set<Step> steps, int size, boolean mayFillJournalFile) {
        for (var receiver : Wire.values()) {
            confirmed.put(new Route(batches.size(), steps, receiver), new TreeSet<>());
        }
        batches.add(IntStream.range(0, size)
                .mapToObj(number -> {
                    var own = new Choices(choose.random().split(), choose.repeats());
                    var sender =
                            number == 0 || own.oneIn(2) ? Wire.AMQP : Wire.SENDERS.get(own.below(Wire.SENDERS.size()));
                    var bytes = mayFillJournalFile && own.oneIn(600)
                            ? JOURNAL_FILE_BYTES - 1000 + own.below(1500)
                            : own.size();
                    return Stream.generate(() -> new SpecimenGenerator(own, sender)
                                    .message(number, bytes, steps.contains(Step.DELAY) ? 1 + own.below(3000) : 0))
                            .filter(message -> !(choose.repeats()
                                    && message.content().parts().containsKey(Content.TTL)))
                            .findFirst()
                            .orElseThrow();
                })
                .toList());
    }

    List<Route> routes() {
        return List.copyOf(confirmed.keySet());
    }

    void write(Path file) throws IOException {
        try (var out = new Output(file)) {
            out.writeInt(batches.size());
            for (var batch : batches) {
                out.writeInt(batch.size());
                for (var message : batch) {
                    out.writeUTF(message.sender().name());
                    out.writeObject(message.encoded());
                    out.writeObject(
                            message.sender() == Wire.AMQP
                                    ? null
                                    : message.content().parts());
                    out.writeBoolean(message.isCompressed());
                    out.writeBoolean(message.isNearLimit());
                    out.writeInt(message.delayMillis());
                }
            }
            out.writeInt(confirmed.size());
            for (var route : routes()) {
                out.writeInt(route.batch());
                out.writeObject(route.steps().stream().map(Step::name).toArray(String[]::new));
                out.writeUTF(route.receiver().name());
                out.writeObject(confirmed.get(route));
            }
        }
    }

    static RoundMessages read(Path file) throws Exception {
        try (var in = new Input(file)) {
            return withDeepStack(() -> {
                var messages = new RoundMessages(new ArrayList<>(), new LinkedHashMap<>());
                for (var batches = in.readInt(); batches > 0; batches--) {
                    var batch = new ArrayList<Specimen>();
                    for (var left = in.readInt(); left > 0; left--) {
                        batch.add(in.readSpecimen());
                    }
                    messages.batches.add(batch);
                }
                for (var left = in.readInt(); left > 0; left--) {
                    messages.confirmed.put(in.readRoute(), in.readValue());
                }
                return messages;
            });
        }
    }

    private static RoundMessages withDeepStack(Callable<RoundMessages> work) throws Exception {
        var task = new FutureTask<>(work);
        new Thread(null, task, "round-messages", STACK_BYTES).start();
        return task.get();
    }

    private static final class Output extends ObjectOutputStream {
        Output(Path file) throws IOException {
            super(Files.newOutputStream(file));
            enableReplaceObject(true);
        }

        @Override
        protected Object replaceObject(Object value) {
            if (value instanceof Serialized body) {
                return new SimpleEntry<>("serialized", body.object());
            } else if (value instanceof Untyped body) {
                return new SimpleEntry<>("untyped", body.value());
            }
            return value instanceof ByteBuffer bytes ? bytes.array() : value;
        }
    }

    private static final class Input extends ObjectInputStream {
        Input(Path file) throws IOException {
            super(Files.newInputStream(file));
            enableResolveObject(true);
        }

        Specimen readSpecimen() throws IOException, ClassNotFoundException {
            var sender = Wire.valueOf(readUTF());
            ByteBuffer encoded = readValue();
            Map<String, Object> parts = readValue();
            var content = sender == Wire.AMQP ? AmqpDecoder.message(encoded) : new Content(parts);
            return new Specimen(sender, content, encoded, readBoolean(), readBoolean(), readInt());
        }

        Route readRoute() throws IOException, ClassNotFoundException {
            var batch = readInt();
            var steps = EnumSet.noneOf(Step.class);
            Stream.of((String[]) readObject()).map(Step::valueOf).forEach(steps::add);
            return new Route(batch, steps, Wire.valueOf(readUTF()));
        }

        @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
        <T> T readValue() throws IOException, ClassNotFoundException {
            return (T) readObject();
        }

        @Override
        protected Object resolveObject(Object value) {
            if (value instanceof SimpleEntry<?, ?> body) {
                return body.getKey().equals("serialized")
                        ? new Serialized((String) body.getValue())
                        : new Untyped(body.getValue());
            }
            return value instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : value;
        }
    }
}
