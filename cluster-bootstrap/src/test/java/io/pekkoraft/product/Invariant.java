package io.pekkoraft.product;

/** What the product promises. A failed run names one of these. */
enum Invariant {
  ONE_HISTORY("all members apply the same commands"),
  CONFIRMED_IS_KEPT("a confirmed write is not lost"),
  AT_MOST_ONCE("a command takes effect at most once"),
  TRUE_ANSWERS("answers are true"),
  DEADLINES("every request ends by its deadline"),
  USER_CODE_IS_CONTAINED("no user code fails a member"),
  CALLBACKS_DO_NOT_STALL("no callback stalls a member"),
  EXTREMES_ARE_SAFE("no single command ends a group"),
  NOT_EARLY("nothing expires early"),
  ONE_HOLDER("a permit has one holder"),
  HOLDER_LEARNS("a holder learns of its loss"),
  SHUTDOWN_FREES("an orderly shutdown frees the holdings"),
  EXPELLED_NEVER_RUNS("no node runs after its expulsion"),
  SESSION_IDENTITY("a session keeps its id"),
  EFFECT_IDS("an effect id is never reused"),
  WATCH_IS_COMPLETE("a watch delivers every change"),
  NO_FORK("no history forks"),
  RECOVERY_FENCES("no write follows a later recovery"),
  ENTITY_SURVIVES("an entity without a rival fails only at its deadline"),
  EVENTS_IN_ORDER("a query delivers each event once and in order"),
  KEPT_OFFSETS_STAY("the offset of a kept event is never refused"),
  LOST_OFFSETS_FAIL("the offset of a lost event is refused"),
  WRITES_IN_ORDER("the writes of a process are delivered in their order"),
  DELETIONS_ARE_EXACT("a deletion covers exactly the events before it"),
  DELETED_EVENTS_STAY_HIDDEN("no query delivers a deleted event"),
  DEPOSED_CHANGES_NOTHING("a deposed instance changes nothing"),
  SETS_HAVE_CAUSES("a set has the causes of its writes"),
  REVISION_IS_KEPT("a confirmed revision is not lost"),
  ONE_VALUE_PER_REVISION("no durable state forks"),
  LATEST_STATES("a query delivers the latest revision of each state"),
  PROJECTION_SKIPS_NOTHING("a projection skips no event"),
  PROJECTION_RESUMES("a projection continues after its stored offset"),
  LOG_IS_KEPT("an absent member fetches only what it missed"),
  ONE_GROUP("there is one group"),
  NEVER_BACK("no client goes back to a replaced group"),
  JOURNAL_STAYS("the journal never changes to an unrelated group"),
  ONLY_OPERATORS_FORM("with explicit forming, no loss of disks begins another history"),
  REMOVED_STAYS_OUT("a removed member stays out"),
  DELETED_STAYS_DELETED("a deleted group stays deleted"),
  STOP_IS_NO_FAILURE("a stopped group leaves its process alive but not ready"),
  BACKUP_IS_COMPLETE("a backup has all confirmed writes"),
  BACKUPS_SURVIVE("backups of another group are left alone"),
  READY_IS_CURRENT("a ready process is up to date"),
  LED_WITHOUT_REQUEST("an idle group gets a leader without a request"),
  TIMERS_FIRE("a timer fires without a request"),
  IDLE_GROUPS_SLEEP("an idle group falls asleep"),
  SLEEP_IS_SILENT("a group whose members all sleep sends nothing"),
  WAKES_AT_ONCE("a sleeping group serves without an election"),
  IDLE_CLIENT_IS_SERVED("a remote client that was idle is served at once"),
  LEADERS_SPREAD("the leaders spread evenly"),
  NOBODY_STARVES("nobody starves"),
  MEMBERS_RETURN("the intended members return"),
  SERVICE_RETURNS("service returns");

  final String title;

  Invariant(String title) {
    this.title = title;
  }
}
