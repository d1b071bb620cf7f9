package io.pekkoraft.message;

import java.util.function.LongConsumer;
import org.apache.pekko.annotation.InternalApi;

/**
 * Begins or ends a hold, during which a leader appends no commands. They wait until all holds have
 * ended, so whoever begins one has to end it soon.
 *
 * @param lastIndex receives the leader's last index, or 0 if the member does not lead
 */
@InternalApi
public record HoldWrites(long id, boolean begins, LongConsumer lastIndex) {}
