-- Builds the environment of scripts. Returns the function that runs one, and the tables that Interpreter makes read-only.
-- Each Java function returns true and its results, false and an error message, or nothing if the run must end.
-- Must: this chunk calls none while it loads, because Interpreter does not have the state yet.
local tick, checkLimits, command, sha1hex, encode, decode, log, library, find, match, search, substitute, null, instructionsPerHook = ...

local error, pcall, type, select, unpack, tonumber, getinfo = error, pcall, type, select, unpack, tonumber, debug.getinfo

local MAX_INDEX = 2 ^ 30
local CHUNK = '@user_script'

local function stopIfAborted(ok)
  if ok == nil then error('aborted', 0) end
end

-- Level 3 is the script, because a tail call counts as a level.
local function checked(ok, ...)
  if ok then return ... end
  stopIfAborted(ok)
  error((...), 3)
end

local function raising(javaFunction)
  return function(...) return checked(javaFunction(...)) end
end

local redis = {
  LOG_DEBUG = 0, LOG_VERBOSE = 1, LOG_NOTICE = 2, LOG_WARNING = 3,
  REPL_NONE = 0, REPL_AOF = 1, REPL_SLAVE = 2, REPL_REPLICA = 2, REPL_ALL = 3,
  REDIS_VERSION = '7.2.4', REDIS_VERSION_NUM = 0x070204,
  sha1hex = raising(sha1hex),
}

function redis.call(...)
  local ok, result = command(...)
  stopIfAborted(ok)
  if not ok then error({err = result}) end
  return result
end

function redis.pcall(...)
  local ok, result = command(...)
  stopIfAborted(ok)
  if not ok then return {err = result} end
  return result
end

function redis.status_reply(text)
  if type(text) ~= 'string' then return {err = 'ERR wrong number or type of arguments'} end
  return {ok = text}
end

function redis.error_reply(text)
  if type(text) ~= 'string' then return {err = 'ERR wrong number or type of arguments'} end
  if text:sub(1, 1) == '-' then text = text:sub(2) end
  return {err = text:find(' ', 1, true) and text or 'ERR ' .. text}
end

function redis.log(level, ...)
  if select('#', ...) == 0 then error({err = 'ERR redis.log() requires two arguments or more.'}) end
  if type(level) ~= 'number' then error({err = 'ERR First argument must be a number (log level).'}) end
  if level < 0 or level > 3 then error({err = 'ERR Invalid log level.'}) end
  raising(log)(table.concat({...}, ' '))
end

-- Only the effects of a script are ever replicated, and always all of them.
function redis.replicate_commands() return true end
function redis.set_repl() end

local callLibrary = raising(library)

local function fromJava(name)
  return function(...) return callLibrary(name, ...) end
end

-- Must: using a part of Redis that is missing here ends the run, so that the script is not applied in part.
function redis.setresp(version) if version ~= 2 then callLibrary('unsupported', 'redis.setresp with a version other than 2') end end
function redis.acl_check_cmd() callLibrary('unsupported', 'redis.acl_check_cmd') end
local MISSING_GLOBALS = {coroutine = true, getfenv = true, load = true, loadstring = true, os = true, setfenv = true}

local cjson = {encode = raising(encode), decode = raising(decode), null = null}
for _, name in ipairs({'new', 'decode_invalid_numbers', 'decode_max_depth', 'encode_invalid_numbers', 'encode_keep_buffer',
                       'encode_max_depth', 'encode_number_precision', 'encode_sparse_array'}) do
  cjson[name] = function() callLibrary('unsupported', 'cjson.' .. name) end
end

local bit = {}
for name in ('tobit tohex bnot band bor bxor lshift rshift arshift rol ror bswap'):gmatch('%S+') do bit[name] = fromJava(name) end

local struct = {pack = fromJava('struct.pack'), size = fromJava('struct.size')}
function struct.unpack(...) return unpack(callLibrary('struct.unpack', ...)) end

local cmsgpack = {pack = fromJava('cmsgpack.pack')}

function cmsgpack.unpack_limit(text, limit, offset)
  local found = callLibrary('cmsgpack.unpack', text, limit, offset or 0)
  return found.offset, unpack(found, 1, found.n)
end

function cmsgpack.unpack_one(text, offset) return cmsgpack.unpack_limit(text, 1, offset) end
function cmsgpack.unpack(text) return select(2, cmsgpack.unpack_limit(text, MAX_INDEX)) end

-- The generator of POSIX's lrand48, with its state in two halves. The one of C is shared by all threads.
local HALF, floor = 2 ^ 24, math.floor
local high, low

local function setState(state) high, low = floor(state / HALF), state % HALF end

local function integer(value, position)
  local number = tonumber(value)
  if not number then error('bad argument #' .. position .. ' (number expected)', 3) end
  return number < 0 and -floor(-number) or floor(number)
end

function math.randomseed(seed) setState(integer(seed, 1) % 2 ^ 32 * 2 ^ 16 + 0x330E) end

function math.random(...)
  local product = low * 0xECE66D + 0xB
  high, low = (high * 0xECE66D + low * 0x5DE + floor(product / HALF)) % HALF, product % HALF
  local fraction = (high * 2 ^ 7 + floor(low / 2 ^ 17)) % (2 ^ 31 - 1) / (2 ^ 31 - 1)
  local count, first, second = select('#', ...), ...
  if count == 0 then return fraction end
  if count > 2 then error('wrong number of arguments', 2) end
  local from, to = count == 1 and 1 or integer(first, 1), integer(count == 1 and first or second, count)
  if from > to then error('bad argument #' .. count .. " to 'random' (interval is empty)", 2) end
  return floor(fraction * (to - from + 1)) + from
end

local function stringArgument(value, position)
  if type(value) ~= 'string' and type(value) ~= 'number' then error('bad argument #' .. position .. ' (string expected)', 3) end
  return value .. ''
end

string.find, string.match, string.dump = raising(find), raising(match), nil

function string.gmatch(text, pattern)
  text, pattern = stringArgument(text, 1), stringArgument(pattern, 2)
  local from = 0
  local function advance(start, stop, ...)
    if start then from = stop > start and stop or stop + 1 end
    return ...
  end
  return function() return advance(checked(search(text, pattern, from, false))) end
end
string.gfind = string.gmatch

-- A table entry takes 16 bytes, so the parts of a long result are joined in batches.
local PARTS_PER_BATCH, sub, concat = 1024, string.sub, table.concat

-- Java cannot call the replacement, because its errors would unwind through Java.
local function replaceEach(text, pattern, replace, limit)
  local batches, parts, size, count, copied, from = {}, {}, 0, 0, 0, 0
  local function add(start, stop, ...)
    if not start then return false end
    count, from = count + 1, stop > start and stop or stop + 1
    local value = replace(...)
    if not value then return true end
    if type(value) ~= 'string' and type(value) ~= 'number' then error('invalid replacement value (a ' .. type(value) .. ')', 4) end
    parts[size + 1], parts[size + 2] = sub(text, copied + 1, start), value
    size, copied = size + 2, stop
    if size == PARTS_PER_BATCH then batches[#batches + 1], size = concat(parts), 0 end
    return true
  end
  if limit > 1 and sub(pattern, 1, 1) == '^' then limit = 1 end
  while count < limit and add(checked(search(text, pattern, from, true))) do end
  batches[#batches + 1] = concat(parts, '', 1, size) .. sub(text, copied + 1)
  return concat(batches), count
end

function string.gsub(text, pattern, replacement, limit)
  local kind = type(replacement)
  if kind ~= 'function' and kind ~= 'table' then return checked(substitute(text, pattern, replacement, limit)) end
  local replace = kind == 'function' and replacement or function(key) return replacement[key] end
  return replaceEach(stringArgument(text, 1), stringArgument(pattern, 2), replace, limit == nil and MAX_INDEX or integer(limit, 4))
end

-- Must: no native function runs for longer than a pass over the script's memory, unless it allocates or calls Lua code.
-- Only the allocator and the hook can stop it. The following ones therefore spend their own steps.
local FEW, LONG_BYTES = 16, 256

local function spend(steps) if steps > FEW then callLibrary('spend', steps) end end

-- A string that exists already is not allocated again, so the allocator would miss these.
local function counted(text)
  if #text > LONG_BYTES then spend(#text) end
  return text
end

local upper, lower, reverse, rep = string.upper, string.lower, string.reverse, string.rep
function string.upper(text) return counted(upper(text)) end
function string.lower(text) return counted(lower(text)) end
function string.reverse(text) return counted(reverse(text)) end
function table.concat(...) return counted(concat(...)) end

-- The empty string would loop for seconds without allocating.
function string.rep(text, count) return text == '' and '' or counted(rep(text, count)) end

-- Each argument can be the same long string, which is converted to a number each time.
local function spendOnConversions(...)
  local bytes = 0
  for _, value in next, {...} do bytes = bytes + (type(value) == 'string' and #value or 0) end
  spend(bytes)
end

local format, char, max, min = string.format, string.char, math.max, math.min
function string.format(...) if select('#', ...) > FEW then spendOnConversions(...) end return counted(format(...)) end
function string.char(...) if select('#', ...) > FEW then spendOnConversions(...) end return char(...) end
function math.max(...) if select('#', ...) > FEW then spendOnConversions(...) end return max(...) end
function math.min(...) if select('#', ...) > FEW then spendOnConversions(...) end return min(...) end

-- A sparse table can have a length of billions, and C wraps a larger position around.
local function spendOnMoves(list, position)
  local index = type(list) == 'table' and tonumber(position)
  if index then spend(index > -2 ^ 31 and index < 2 ^ 31 and #list - index or 2 ^ 31) end
end

local insert, remove = table.insert, table.remove
function table.insert(list, ...) if select('#', ...) == 2 then spendOnMoves(list, (...)) end return insert(list, ...) end
function table.remove(list, position) if position then spendOnMoves(list, position) end return remove(list, position) end

local function inLua(callback)
  if type(callback) ~= 'function' or getinfo(callback, 'S').what ~= 'C' then return callback end
  return function(...) return callback(...) end
end

local function less(one, other) return one < other end

local sort, foreach, foreachi = table.sort, table.foreach, table.foreachi
function table.sort(list, order) return sort(list, order == nil and less or inLua(order)) end
function table.foreach(list, visit) return foreach(list, inLua(visit)) end
function table.foreachi(list, visit) return foreachi(list, inLua(visit)) end

local env = {
  redis = redis, server = redis, string = string, table = table, math = math, bit = bit, struct = struct, cmsgpack = cmsgpack,
  cjson = cjson,
}
env._G = env
for _, name in ipairs({'_VERSION', 'assert', 'error', 'gcinfo', 'getmetatable', 'ipairs', 'next', 'pairs', 'rawequal',
                       'rawget', 'rawset', 'select', 'setmetatable', 'tonumber', 'tostring', 'type'}) do
  env[name] = _G[name]
end

-- Must: no script continues after a limit.
local function rethrowingAborts(ok, ...)
  if not ok then stopIfAborted(checkLimits()) end
  return ok, ...
end

local function withErrorText(ok, first, ...)
  if not ok and type(first) == 'table' and type(rawget(first, 'err')) == 'string' then return false, first.err end
  return ok, first, ...
end

local function results(ok, ...)
  if select('#', ...) == 0 then return ok end
  return withErrorText(ok, ...)
end

function env.pcall(...) return results(rethrowingAborts(pcall(...))) end

-- The handler runs after the stack has unwound. Otherwise it could run inside the hook, where no limit applies.
function env.xpcall(body, handler)
  local function handle(ok, ...)
    if ok then return true, ... end
    return false, (select(2, rethrowingAborts(pcall(handler, (...)))))
  end
  return handle(rethrowingAborts(pcall(body)))
end

-- Must: the C function overflows on a wide range (CVE-2025-46817).
function env.unpack(list, ...)
  local first, last = ...
  local from, to = tonumber(first) or 1, tonumber(last) or 0
  if not (from > -MAX_INDEX and from < MAX_INDEX and to > -MAX_INDEX and to < MAX_INDEX) then
    error('too many results to unpack', 2)
  end
  return unpack(list, ...)
end

local STEPS_PER_COLLECTED_KIB = 128

-- The other options would affect later scripts.
function env.collectgarbage(option)
  if option ~= nil and option ~= 'collect' and option ~= 'count' and option ~= 'step' then
    error("bad argument #1 to 'collectgarbage' (invalid option)", 2)
  end
  if option ~= 'count' then spend(gcinfo() * STEPS_PER_COLLECTED_KIB) end
  return collectgarbage(option)
end

local inputs = setmetatable({}, {__index = function(_, name)
  if MISSING_GLOBALS[name] then callLibrary('unsupported', name) end
  error("Script attempted to access nonexistent global variable '" .. tostring(name) .. "'", 2)
end})
local hidden = {}
setmetatable(env, {__index = inputs, __metatable = hidden})

-- A tail call removes its frame, and line stays 1.
local line

local function recordLine(failure)
  for level = 2, 50 do
    local frame = getinfo(level, 'Sl')
    if not frame then break end
    if frame.source == CHUNK then
      line = frame.currentline
      break
    end
  end
  return failure
end

local FLAGS = {['no-writes'] = true, ['allow-oom'] = true, ['allow-stale'] = true, ['no-cluster'] = true, ['allow-cross-slot-keys'] = true}

-- A first line such as "#!lua flags=no-writes" becomes an empty one. Scripts.java enforces that flag.
local function compile(source)
  local shebang, body = source:match('^#!([^\n]*)(.*)')
  if shebang then
    local flags = shebang:match('^lua%s*$') and '' or shebang:match('^lua%s+flags=(%S*)%s*$')
    if not flags then return nil, 'user_script:1: the shebang must be "#!lua" or "#!lua flags=FLAG,..."' end
    for flag in flags:gmatch('[^,]+') do
      if not FLAGS[flag] then return nil, 'user_script:1: unexpected flag in script shebang: ' .. flag:sub(1, 64) end
    end
  end
  -- Must: the chunk's name is referenced while the parser runs (CVE-2025-49844).
  return loadstring(body or source, CHUNK)
end

local compiled = {}

-- Returns nil and the compiler's message, true and the result, or false, the error and its line.
local function run(source, seed, keys, arguments)
  local script = compiled[source]
  if not script then
    if source:byte(1) == 27 then return nil, 'user_script:1: bytecode is not allowed' end
    local message
    script, message = compile(source)
    if not script then return nil, message end
    compiled[source] = setfenv(script, env)
  end
  if not keys then return true end
  inputs.KEYS, inputs.ARGV, line = keys, arguments, 1
  setState(seed)
  local ok, result = xpcall(script, recordLine)
  inputs.KEYS, inputs.ARGV = nil, nil
  return ok, result, line
end

debug.sethook(function() stopIfAborted(tick(getinfo(2, 'S').source == CHUNK)) end, '', instructionsPerHook)

return run, {env, hidden, redis, cjson, bit, struct, cmsgpack, string, table, math, getmetatable('')}
