/**
 * Carries requests from callers to members, and their results back.
 *
 * <p>Every request waits in a {@link io.pekkoraft.client.RequestQueue}, which keeps its deadline.
 * {@link io.pekkoraft.client.GroupClient} adds retries and sessions, for members and remote clients
 * alike.
 *
 * <p>A {@link io.pekkoraft.client.RemoteClient} serves a process without a member: its {@link
 * io.pekkoraft.client.RemoteClientActor} sends the requests to the {@link
 * io.pekkoraft.client.ClientEndpoint} of another process. {@link io.pekkoraft.client.Clients}
 * routes incoming messages to these two kinds of receiver. A {@link io.pekkoraft.client.GroupRoute}
 * chooses between the local member and a remote client.
 */
@InternalApi
@NullMarked
package io.pekkoraft.client;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
