/* SPDX-License-Identifier: Apache-2.0 */
/** Credentials for signing HTTP requests and for authenticating JMS and AMQP users. */
@NullMarked
package io.quorummq.core.credential;

import org.jspecify.annotations.NullMarked;
