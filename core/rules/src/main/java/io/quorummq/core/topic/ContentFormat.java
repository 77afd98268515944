/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

/** The format in which a message is pushed to an HTTP endpoint. */
public enum ContentFormat {
    /** The body in a JSON envelope that identifies its origin. */
    JSON,
    /** Only the body. */
    SIMPLIFIED,
    /** Only the body, with the CloudEvents 1.0 attributes as HTTP headers. */
    CLOUDEVENTS_BINARY,
    /** A CloudEvents 1.0 JSON envelope. */
    CLOUDEVENTS_STRUCTURED
}
