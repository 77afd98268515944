/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.io.IOException;
import java.io.PrintWriter;

/** The results of a benchmark that starts its own cluster. */
interface ClusterReport {
    /** Prints the results as text. */
    void print(PrintWriter out);

    /** Prints the results as one JSON object. */
    void printJson(PrintWriter out) throws IOException;
}
