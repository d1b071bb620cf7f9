/**
 * Clients of groups whose members run in other processes. {@link io.pekkoraft.client.RemoteClient}
 * is such a client, its {@link io.pekkoraft.client.RemoteClientActor} takes its requests to the
 * members; in their processes the {@link io.pekkoraft.client.ClientEndpoint} takes them in. {@link
 * io.pekkoraft.client.Clients} is where both hear each other.
 */
@InternalApi
@NullMarked
package io.pekkoraft.client;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
