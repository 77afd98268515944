/* SPDX-License-Identifier: Apache-2.0 */
/** Tests of disaster recovery through the command line, with nodes that run in this process. */
@NullMarked
package io.quorummq.cli.recovery;

import org.jspecify.annotations.NullMarked;
