/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import io.quorummq.core.CmqException;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.request.RequestRouter;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.ext.ExceptionMapper;
import java.util.Map;
import java.util.TreeSet;
import org.eclipse.jetty.http.HttpStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Responds with problem details to a request that fails before it reaches an action, or because of a bug. */
final class ProblemMapper implements ExceptionMapper<Throwable> {
    private static final Logger LOG = LoggerFactory.getLogger(ProblemMapper.class);

    private final RequestRouter requests;

    ProblemMapper(RequestRouter requests) {
        this.requests = requests;
    }

    @Override
    public Response toResponse(Throwable failure) {
        var id = requests.nextId();
        var status = failure instanceof WebApplicationException routing
                ? routing.getResponse().getStatus()
                : 0;
        Problem problem;
        if (failure instanceof Problem known) {
            problem = known;
        } else if (failure instanceof CmqException invalid) {
            problem = ActionErrors.toProblem(Reply.error(invalid), Map.of());
        } else if (status == HttpStatus.NOT_FOUND_404) {
            problem = RequestTarget.notFound();
        } else if (status == HttpStatus.METHOD_NOT_ALLOWED_405) {
            problem = ProblemType.METHOD_NOT_ALLOWED.because("This path supports only " + allowedMethods(failure));
        } else {
            LOG.error("Request {} to the REST API failed", id, failure);
            problem = Problem.internalError();
        }
        requests.countRejection(problem.type().countedAs());
        var response = problem.toResponse(id);
        if (status == HttpStatus.METHOD_NOT_ALLOWED_405) {
            response.getHeaders().putSingle("Allow", allowedMethods(failure));
        }
        return response;
    }

    private static String allowedMethods(Throwable failure) {
        var methods =
                new TreeSet<>(((WebApplicationException) failure).getResponse().getAllowedMethods());
        if (methods.contains("GET")) {
            methods.add("HEAD");
        }
        return String.join(", ", methods);
    }
}
