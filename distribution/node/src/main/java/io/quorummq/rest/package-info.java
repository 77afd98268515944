/* SPDX-License-Identifier: Apache-2.0 */
/** The class under whose name {@code broker.xml} configures the CMQ bridge, which itself does not depend on Artemis. */
@NullMarked
package io.quorummq.rest;

import org.jspecify.annotations.NullMarked;
