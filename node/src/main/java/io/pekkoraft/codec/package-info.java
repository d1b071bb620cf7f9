/**
 * The wire format of the messages between members. Received bytes cannot load a class or cause
 * allocations out of proportion to their size, and invalid ones cause only {@code
 * MalformedBytesException}.
 *
 * <p>Start with {@link io.pekkoraft.codec.EnvelopeSerializer} and {@code WireTypes}, which lists
 * all types that can be sent. To add a message, write a serializer next to the related ones, for
 * example in {@code ElectionSerializers}, and register it with a new id in {@code WireTypes}. Then
 * add an example to the tests, which pins its bytes.
 */
@InternalApi
@NullMarked
package io.pekkoraft.codec;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
