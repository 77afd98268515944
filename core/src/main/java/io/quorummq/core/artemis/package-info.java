/* SPDX-License-Identifier: Apache-2.0 */
/**
 * The embedded Apache Artemis engine. It is customized through Artemis' extension points and hidden behind the broker
 * interface that the CMQ API uses.
 */
@NullMarked
package io.quorummq.core.artemis;

import org.jspecify.annotations.NullMarked;
