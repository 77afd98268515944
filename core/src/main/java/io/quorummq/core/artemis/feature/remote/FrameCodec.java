/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.artemis.feature.outbox.BinaryFormat;
import io.quorummq.core.artemis.feature.outbox.EncodedMessage;
import io.quorummq.core.artemis.feature.remote.Frame.Acknowledge;
import io.quorummq.core.artemis.feature.remote.Frame.Attach;
import io.quorummq.core.artemis.feature.remote.Frame.Close;
import io.quorummq.core.artemis.feature.remote.Frame.Credit;
import io.quorummq.core.artemis.feature.remote.Frame.Deliver;
import io.quorummq.core.artemis.feature.remote.Frame.DeliveryId;
import io.quorummq.core.artemis.feature.remote.Frame.Detach;
import io.quorummq.core.artemis.feature.remote.Frame.Disconnect;
import io.quorummq.core.artemis.feature.remote.Frame.EndOfQueue;
import io.quorummq.core.artemis.feature.remote.Frame.Flush;
import io.quorummq.core.artemis.feature.remote.Frame.Open;
import io.quorummq.core.artemis.feature.remote.Frame.Operation;
import io.quorummq.core.artemis.feature.remote.Frame.Outcome;
import io.quorummq.core.artemis.feature.remote.Frame.QueueDeleted;
import io.quorummq.core.artemis.feature.remote.Frame.Recall;
import io.quorummq.core.artemis.feature.remote.Frame.Release;
import io.quorummq.core.artemis.feature.remote.Frame.Released;
import io.quorummq.core.artemis.feature.remote.Frame.Request;
import io.quorummq.core.artemis.feature.remote.Frame.Response;
import io.quorummq.core.artemis.feature.remote.Frame.Send;
import io.quorummq.core.artemis.feature.remote.Frame.Unprepare;
import io.quorummq.core.artemis.message.convert.FailureReport;
import io.quorummq.core.message.DeliveryFailure;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Writes and reads frames. Each begins with the position of its layout in a list, so new layouts must be added at the end. */
final class FrameCodec {
    private static final int HAS_FAILURE = 4;
    private static final int HEADER_BYTES = 64;

    private static final List<Layout<?>> LAYOUTS = List.of(
            new Layout<>(
                    Open.class,
                    (frame, out) -> {
                        out.writeLong(frame.client());
                        writeText(out, frame.account());
                        writeText(out, frame.protocol());
                        writeText(out, frame.address());
                        writeText(out, frame.clientId());
                        out.writeBoolean(frame.isJms());
                    },
                    in -> new Open(
                            in.readLong(), readText(in), readText(in), readText(in), readText(in), in.readBoolean())),
            new Layout<>(Close.class, (frame, out) -> out.writeLong(frame.client()), in -> new Close(in.readLong())),
            new Layout<>(
                    Request.class,
                    (frame, out) -> {
                        out.writeLong(frame.call());
                        out.writeLong(frame.client());
                        out.writeUTF(frame.operation().name());
                        writeList(out, frame.arguments(), text -> writeText(out, text));
                    },
                    in -> new Request(
                            in.readLong(),
                            in.readLong(),
                            Operation.valueOf(in.readUTF()),
                            readList(in, FrameCodec::readText))),
            new Layout<>(
                    Send.class,
                    (frame, out) -> {
                        out.writeLong(frame.call());
                        out.writeLong(frame.client());
                        writeText(out, frame.address());
                        out.writeInt(frame.routingType());
                        frame.message().writeTo(out);
                    },
                    in -> new Send(
                            in.readLong(), in.readLong(), readText(in), in.readInt(), EncodedMessage.readFrom(in))),
            new Layout<>(
                    Attach.class,
                    (frame, out) -> {
                        out.writeLong(frame.call());
                        out.writeLong(frame.client());
                        out.writeLong(frame.consumer());
                        writeText(out, frame.queue());
                        writeText(out, frame.selector());
                        out.writeInt(frame.priority());
                        out.writeBoolean(frame.isBrowser());
                        writeText(out, frame.ifMissing());
                    },
                    in -> new Attach(
                            in.readLong(),
                            in.readLong(),
                            in.readLong(),
                            readText(in),
                            readText(in),
                            in.readInt(),
                            in.readBoolean(),
                            readText(in))),
            new Layout<>(
                    Credit.class,
                    (frame, out) -> {
                        out.writeLong(frame.consumer());
                        out.writeLong(frame.messages());
                        out.writeLong(frame.bytes());
                    },
                    in -> new Credit(in.readLong(), in.readLong(), in.readLong())),
            new Layout<>(
                    Recall.class,
                    (frame, out) -> {
                        out.writeLong(frame.consumer());
                        out.writeLong(frame.lastDelivery());
                    },
                    in -> new Recall(in.readLong(), in.readLong())),
            new Layout<>(
                    Flush.class,
                    (frame, out) -> {
                        out.writeLong(frame.call());
                        out.writeLong(frame.consumer());
                    },
                    in -> new Flush(in.readLong(), in.readLong())),
            new Layout<>(
                    Detach.class,
                    (frame, out) -> {
                        out.writeLong(frame.call());
                        out.writeLong(frame.consumer());
                    },
                    in -> new Detach(in.readLong(), in.readLong())),
            new Layout<>(
                    Release.class,
                    (frame, out) -> {
                        out.writeLong(frame.consumer());
                        out.writeUTF(frame.outcome().name());
                        writeList(out, frame.deliveries(), one -> {
                            out.writeLong(one.delivery());
                            out.writeInt(one.count());
                            var failure = one.failure();
                            out.writeByte(bits(one.isRefused(), one.isFlagged()) | (failure == null ? 0 : HAS_FAILURE));
                            if (failure != null) {
                                out.writeUTF(failure.kind().name());
                                out.writeUTF(failure.error());
                                out.writeUTF(failure.blame().name());
                                out.writeBoolean(failure.isResent());
                            }
                        });
                    },
                    in -> new Release(
                            in.readLong(), Outcome.valueOf(in.readUTF()), readList(in, FrameCodec::readReleased))),
            new Layout<>(
                    Acknowledge.class,
                    (frame, out) -> {
                        out.writeLong(frame.call());
                        out.writeLong(frame.transaction());
                        out.writeBoolean(frame.isAsync());
                        writeList(out, frame.deliveries(), id -> {
                            out.writeLong(id.consumer());
                            out.writeLong(id.delivery());
                        });
                    },
                    in -> new Acknowledge(
                            in.readLong(),
                            in.readLong(),
                            in.readBoolean(),
                            readList(in, id -> new DeliveryId(id.readLong(), id.readLong())))),
            new Layout<>(
                    Unprepare.class,
                    (frame, out) -> out.writeLong(frame.transaction()),
                    in -> new Unprepare(in.readLong())),
            new Layout<>(
                    Response.class,
                    (frame, out) -> {
                        out.writeLong(frame.call());
                        out.writeInt(frame.error());
                        writeList(out, frame.values(), text -> writeText(out, text));
                    },
                    in -> new Response(in.readLong(), in.readInt(), readList(in, FrameCodec::readText))),
            new Layout<>(
                    Deliver.class,
                    (frame, out) -> {
                        out.writeLong(frame.consumer());
                        out.writeInt(frame.recalls());
                        out.writeLong(frame.delivery());
                        out.writeInt(frame.count());
                        out.writeByte(bits(frame.needsNewId(), frame.isFlagged()));
                        out.writeLong(frame.origin().queueId());
                        out.writeLong(frame.origin().messageId());
                        frame.message().writeTo(out);
                    },
                    FrameCodec::readDeliver),
            new Layout<>(
                    EndOfQueue.class,
                    (frame, out) -> {
                        out.writeLong(frame.consumer());
                        out.writeInt(frame.recalls());
                    },
                    in -> new EndOfQueue(in.readLong(), in.readInt())),
            new Layout<>(
                    QueueDeleted.class,
                    (frame, out) -> out.writeLong(frame.consumer()),
                    in -> new QueueDeleted(in.readLong())),
            new Layout<>(
                    Disconnect.class,
                    (frame, out) -> {
                        out.writeLong(frame.client());
                        writeText(out, frame.reason());
                    },
                    in -> new Disconnect(in.readLong(), readText(in))));

    private FrameCodec() {}

    static byte[] encode(Frame frame) {
        var size = HEADER_BYTES
                + (frame instanceof Deliver deliver ? deliver.message().size() : 0);
        return BinaryFormat.write(size, out -> {
            var position = 0;
            while (!LAYOUTS.get(position).type().isInstance(frame)) {
                position++;
            }
            out.writeByte(position);
            LAYOUTS.get(position).write(frame, out);
        });
    }

    static Frame decode(byte[] bytes) {
        return BinaryFormat.read(
                bytes, in -> LAYOUTS.get(in.readByte()).reader().decode(in));
    }

    private static int bits(boolean first, boolean second) {
        return (first ? 1 : 0) | (second ? 2 : 0);
    }

    private static Released readReleased(DataInputStream in) throws IOException {
        var delivery = in.readLong();
        var count = in.readInt();
        var bits = in.readByte();
        var failure = (bits & HAS_FAILURE) == 0
                ? null
                : new FailureReport(
                        DeliveryFailure.Kind.valueOf(in.readUTF()),
                        in.readUTF(),
                        FailureReport.Blame.valueOf(in.readUTF()),
                        in.readBoolean());
        return new Released(delivery, count, (bits & 1) != 0, (bits & 2) != 0, failure);
    }

    private static Deliver readDeliver(DataInputStream in) throws IOException {
        var consumer = in.readLong();
        var recalls = in.readInt();
        var delivery = in.readLong();
        var count = in.readInt();
        var bits = in.readByte();
        var origin = new MqttShards.Origin(in.readLong(), in.readLong());
        return new Deliver(
                consumer,
                recalls,
                delivery,
                count,
                (bits & 1) != 0,
                (bits & 2) != 0,
                origin,
                EncodedMessage.readFrom(in));
    }

    /** Keeps every character, and has no limit of 64 KB. */
    private static void writeText(DataOutputStream out, String text) throws IOException {
        out.writeInt(text.length());
        out.writeChars(text);
    }

    private static String readText(DataInputStream in) throws IOException {
        var characters = new char[BinaryFormat.readCount(in)];
        for (var i = 0; i < characters.length; i++) {
            characters[i] = in.readChar();
        }
        return new String(characters);
    }

    private static <T> void writeList(DataOutputStream out, List<T> items, ItemWriter<T> writer) throws IOException {
        out.writeInt(items.size());
        for (var item : items) {
            writer.write(item);
        }
    }

    private static <T> List<T> readList(DataInputStream in, BinaryFormat.Decoder<T> reader) throws IOException {
        var items = new ArrayList<T>();
        for (var left = BinaryFormat.readCount(in); left > 0; left--) {
            items.add(reader.decode(in));
        }
        return items;
    }

    private interface ItemWriter<T> {
        void write(T item) throws IOException;
    }

    private interface FrameWriter<F> {
        void write(F frame, DataOutputStream out) throws IOException;
    }

    private record Layout<F extends Frame>(Class<F> type, FrameWriter<F> writer, BinaryFormat.Decoder<F> reader) {
        void write(Frame frame, DataOutputStream out) throws IOException {
            writer.write(type.cast(frame), out);
        }
    }
}
