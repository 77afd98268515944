/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.demo;

/** Thrown when the broker does not behave as a demo step expects. */
public final class DemoFailure extends RuntimeException {
    DemoFailure(String text) {
        super(text);
    }
}
