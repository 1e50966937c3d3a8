-- The body of a function of mark, harmless, onFirstKey, spans and denials; see ownscripts.go. It returns replacements
-- for the globals redis, server, pcall and xpcall, with which a script can change only the keys that contain the mark.
local refusal

local function hex(text)
  return (text:sub(1, 200):gsub('.', function(c) return string.format('%02x', c:byte()) end))
end

-- A script must not catch the refusal, or the run would go on without that write.
local function unlessRefused(...)
  if refusal then error(refusal) end
  return ...
end

-- noteDenial treats an error about a missing permission as a refusal, and returns its argument.
local function noteDenial(failure)
  local text = type(failure) == 'table' and rawget(failure, 'err') or failure
  for _, phrase in ipairs(denials) do
    if type(text) == 'string' and text:find(phrase, 1, true) then refusal = refusal or text end
  end
  return failure
end

local function afterPcall(isOK, ...)
  if not isOK then noteDenial((...)) end
  return unlessRefused(isOK, ...)
end

local function redisPcall(...)
  local reply = redis.pcall(...)
  if type(reply) == 'table' then noteDenial(reply) end
  return unlessRefused(reply)
end

local function isHarmless(name)
  return name == 'PUBLISH' or name == 'SPUBLISH' or harmless:find(' ' .. name .. ' ', 1, true)
end

-- foreignKey returns the first key of a write that lacks the mark, '' if its keys are not known, or nil.
local function foreignKey(name, rest)
  if isHarmless(name) or isHarmless(name .. '|' .. tostring(rest[1]):upper()) then return nil end
  local first, last, step, isCounted = unpack(spans[name] or {0, 0, 1})
  if isCounted then
    last = first + (tonumber(rest[first]) or 0) * step - 1
  elseif last < 0 then
    last = last + #rest
  end
  for i = first, math.min(last, #rest - 1), step do
    local key = tostring(rest[i + 1])
    if not key:find(mark, 1, true) then return key end
  end
  if not spans[name] and not onFirstKey:find(' ' .. name .. ' ', 1, true) then return '' end
end

local function guard(call)
  return function(command, ...)
    local name = tostring(command):upper()
    local key = foreignKey(name, {...})
    if key then refusal = refusal or 'holdfast refuses <' .. hex(name) .. '> <' .. hex(key) .. '>' end
    unlessRefused()
    return call(command, ...)
  end
end

local guarded = setmetatable({call = guard(redis.call), pcall = guard(redisPcall)}, {__index = redis})
return guarded, guarded,
  function(...) return afterPcall(pcall(...)) end,
  function(f, handle) return unlessRefused(xpcall(f, function(failure) return handle(noteDenial(failure)) end)) end
