/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.tcp;

import io.quorummq.core.CmqError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;

/**
 * Parses a protobuf message and gives access to its fields by number. Missing fields read as 0 or empty. Malformed
 * input is rejected with error 4000/10420.
 */
final class ProtoReader {
    private static final int FIELDS_MAX = 1000;

    private final UnknownFieldSet fields;

    ProtoReader(ByteBuffer bytes) {
        this(CodedInputStream.newInstance(bytes));
    }

    private ProtoReader(CodedInputStream input) {
        var read = UnknownFieldSet.newBuilder();
        input.setRecursionLimit(0); // The protocol has no groups.
        try {
            for (var count = 0; !input.isAtEnd(); count++) {
                if (count == FIELDS_MAX || !read.mergeFieldFrom(input.readTag(), input)) {
                    throw CmqError.CANNOT_PARSE.naming("frame");
                }
            }
        } catch (IOException malformed) {
            throw CmqError.CANNOT_PARSE.naming("frame");
        }
        fields = read.build();
    }

    List<Long> numbers(int field) {
        return fields.getField(field).getVarintList();
    }

    long number(int field) {
        return numbers(field).stream().reduce(0L, (earlier, last) -> last);
    }

    List<String> texts(int field) {
        return partsOf(field).map(ProtoReader::decoded).toList();
    }

    String text(int field) {
        return texts(field).stream().reduce("", (earlier, last) -> last);
    }

    List<ProtoReader> messages(int field) {
        return partsOf(field).map(part -> new ProtoReader(part.newCodedInput())).toList();
    }

    ProtoReader message(int field) {
        return new ProtoReader(
                partsOf(field).reduce(ByteString.EMPTY, (earlier, last) -> last).newCodedInput());
    }

    private Stream<ByteString> partsOf(int field) {
        return fields.getField(field).getLengthDelimitedList().stream();
    }

    private static String decoded(ByteString text) {
        if (!text.isValidUtf8()) {
            throw CmqError.CANNOT_PARSE.because("text", text.size() + " bytes", "UTF-8");
        }
        return text.toStringUtf8();
    }
}
