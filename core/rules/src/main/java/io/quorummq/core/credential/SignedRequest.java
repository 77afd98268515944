/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import java.util.Arrays;
import java.util.Map;

/**
 * The parts of an HTTP request that its signature covers.
 *
 * <p>The string to sign is {@code METHOD + host + path + "?" + key=value&...}. It contains every parameter except
 * {@code Signature}, sorted by the bytes of the key, with each underscore in a key replaced by a dot and with values in
 * decoded form.
 *
 * <p>An instance sorts its parameters once and is not thread-safe.
 */
public final class SignedRequest {
    private static final String SIGNATURE = "Signature";
    private static final String SIGNATURE_METHOD = "SignatureMethod";

    private final String method;
    private final String host;
    private final Map<String, String> parameters;
    private final String[] keys;

    /**
     * Creates a request and sorts its parameter names.
     *
     * @param method {@code GET} or {@code POST} in upper case
     * @param host the Host header exactly as received or sent, including the port if there is one
     * @param parameters the decoded keys and values; not copied, and must not be modified while this request is in
     *     use
     */
    public SignedRequest(String method, String host, Map<String, String> parameters) {
        this.method = method;
        this.host = host;
        this.parameters = parameters;
        this.keys = parameters.keySet().toArray(String[]::new);
        Arrays.sort(keys, SignedRequest::compareBytes);
    }

    /** Returns the algorithm that the request's {@code SignatureMethod} parameter selects. */
    public SignatureMethod signatureMethod() {
        return SignatureMethod.named(parameters.get(SIGNATURE_METHOD));
    }

    /**
     * Returns whether the request names SHA-256 in the spelling of the TCP SDK's management client. Other callers may
     * send the same value but sign with SHA-1.
     */
    boolean maySha256() {
        return "sha256".equals(parameters.get(SIGNATURE_METHOD));
    }

    /** Returns the request's signature, or an empty string if it has none. */
    String signature() {
        return parameters.getOrDefault(SIGNATURE, "");
    }

    /** Returns the string to sign, without the parameters that some SDK families omit. */
    String textToSign(String path, OmittedValues leftOut) {
        var text = new StringBuilder(lengthAtMost(path));
        text.append(method).append(host).append(path).append('?');
        var separator = "";
        for (var key : keys) {
            var value = value(key);
            if (!SIGNATURE.equals(key) && !leftOut.covers(value)) {
                text.append(separator);
                appendKey(text, key);
                text.append('=').append(value);
                separator = "&";
            }
        }
        return text.toString();
    }

    /**
     * Returns whether this variant has to be checked, which is the case if it omits nothing or if it yields a different
     * string to sign for this request.
     */
    boolean appliesTo(OmittedValues leftOut) {
        if (leftOut == OmittedValues.NOTHING) {
            return true;
        }
        if (leftOut == OmittedValues.AT_VALUES && !"POST".equals(method)) {
            return false;
        }
        for (var key : keys) {
            if (leftOut.covers(value(key))) {
                return true;
            }
        }
        return false;
    }

    private String value(String key) {
        return parameters.getOrDefault(key, "");
    }

    private int lengthAtMost(String path) {
        var length = method.length() + host.length() + path.length() + 1;
        for (var key : keys) {
            length += key.length() + value(key).length() + 2;
        }
        return length;
    }

    private static void appendKey(StringBuilder text, String key) {
        if (key.indexOf('_') < 0) {
            text.append(key);
        } else {
            text.append(key.replace('_', '.'));
        }
    }

    /**
     * Compares keys in the order of their UTF-8 bytes, which differs from Java's string order only outside the Basic
     * Multilingual Plane.
     */
    private static int compareBytes(String left, String right) {
        var shorter = Math.min(left.length(), right.length());
        for (var i = 0; i < shorter; i++) {
            var a = left.charAt(i);
            var b = right.charAt(i);
            if (a != b) {
                return Character.isSurrogate(a) == Character.isSurrogate(b)
                        ? Character.compare(a, b)
                        : Integer.compare(left.codePointAt(i), right.codePointAt(i));
            }
        }
        return Integer.compare(left.length(), right.length());
    }

    /** The parameter values that an SDK family sends but omits from the signature. */
    enum OmittedValues {
        NOTHING {
            @Override
            boolean covers(String value) {
                return false;
            }
        },
        /** The PHP and Python SDKs omit values that begin with an at sign, in POST requests only. */
        AT_VALUES {
            @Override
            boolean covers(String value) {
                return !value.isEmpty() && value.charAt(0) == '@';
            }
        },
        EMPTY_VALUES {
            @Override
            boolean covers(String value) {
                return value.isEmpty();
            }
        };

        abstract boolean covers(String value);
    }
}
