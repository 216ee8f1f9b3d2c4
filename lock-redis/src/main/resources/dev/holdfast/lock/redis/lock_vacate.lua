-- lock_vacate.lua: as lock_leave.lua during a grace period: it grants to nobody. The waiters poll when their wait ends.
--+ lock_mint.lua waiter_asked.lua message_send.lua lock_grant.lua
--
-- KEYS[1]  lock     see lock_mint.lua
-- KEYS[2]  fence
-- KEYS[3]  queue
-- KEYS[4]  asked    see lock_grant.lua
-- ARGV[1]  owner    the id that leaves
-- ARGV[2]  request  number to give back
--
-- returns  {1, request}  it was the holder
--          {0, request}  it was not
--
-- One script, because only the holder may free the lock. Idempotent.

local was_holder = redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0
quit(ARGV[1])
return {was_holder, ARGV[2]}
