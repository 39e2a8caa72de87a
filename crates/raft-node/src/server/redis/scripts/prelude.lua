-- Runs a script with only the globals below. Returns true and its result, or false and its error.
local script, KEYS, ARGV, send, sha1hex, before_pcall = ...

local redis = { pcall = send, sha1hex = sha1hex, LOG_DEBUG = 0, LOG_VERBOSE = 1, LOG_NOTICE = 2, LOG_WARNING = 3 }

function redis.call(...)
  local reply = send(...)
  if type(reply) == "table" and reply.err then error(reply.err, 0) end
  return reply
end

function redis.error_reply(text) return { err = text } end
function redis.status_reply(text) return { ok = text } end
function redis.replicate_commands() return true end
function redis.log() end

-- Lua 5.1 lacks it, and it can run for minutes without a chance to interrupt it.
table.move = nil
-- Luau has dropped these old names.
math.mod, string.gfind = math.fmod, string.gmatch

local globals = {
  KEYS = KEYS, ARGV = ARGV, redis = redis, math = math, string = string, table = table,
  assert = assert, error = error, getmetatable = getmetatable, ipairs = ipairs, next = next, pairs = pairs,
  rawequal = rawequal, rawget = rawget, rawset = rawset, select = select, setmetatable = setmetatable,
  tonumber = tonumber, tostring = tostring, type = type, unpack = unpack,
  pcall = function(...) before_pcall() return pcall(...) end,
  xpcall = function(...) before_pcall() return xpcall(...) end,
}
globals._G = globals

setfenv(script, setmetatable(globals, {
  __index = function(_, name)
    error("Script attempted to access nonexistent global variable '" .. tostring(name) .. "'", 2)
  end,
  __newindex = function() error("Attempt to modify a readonly table", 2) end,
}))
return pcall(script)
