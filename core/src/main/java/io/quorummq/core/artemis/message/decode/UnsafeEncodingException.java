/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.decode;

/** Thrown instead of decoding data that could exhaust the stack or the heap. */
public final class UnsafeEncodingException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    public UnsafeEncodingException(String reason) {
        super(reason);
    }

    public static UnsafeEncodingException tooDeep(String part, int depthMax) {
        return new UnsafeEncodingException(
                "values in " + part + " are nested too deeply; allowed: up to " + depthMax + " levels");
    }

    public static UnsafeEncodingException tooMany(String part, int valuesMax) {
        return new UnsafeEncodingException("there are too many values in " + part + "; allowed: up to " + valuesMax);
    }

    public static UnsafeEncodingException tooLong(String part, int claimed, long allowed) {
        return new UnsafeEncodingException("a value in " + part + " claims a length of "
                + Integer.toUnsignedString(claimed) + " bytes; allowed: up to " + allowed);
    }

    /** Omits the stack trace. The cause is the client's input, so a stack trace would only fill the log. */
    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }
}
