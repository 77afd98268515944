/* SPDX-License-Identifier: Apache-2.0 */
/**
 * Preprocesses {@code broker.xml} before Artemis parses it: reads it with line numbers, validates it against the
 * schema, and removes unsupported elements.
 */
@NullMarked
package io.quorummq.core.artemis.configuration;

import org.jspecify.annotations.NullMarked;
