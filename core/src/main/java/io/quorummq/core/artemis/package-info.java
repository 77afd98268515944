/* SPDX-License-Identifier: Apache-2.0 */
/**
 * The broker engine, which is an embedded Apache Artemis server. This package holds only the plugin classes that
 * {@code broker.xml} refers to.
 */
@NullMarked
package io.quorummq.core.artemis;

import org.jspecify.annotations.NullMarked;
