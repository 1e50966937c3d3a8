package sim

import (
	"encoding/binary"
	"math/bits"
)

// This is the 64-bit XXH3 hash with the default secret and seed, which DIGEST returns. It follows the xxHash
// specification. A library would add two modules to every test that imports holdfast.

const xxhSecret = "" +
	"\xb8\xfe\x6c\x39\x23\xa4\x4b\xbe\x7c\x01\x81\x2c\xf7\x21\xad\x1c\xde\xd4\x6d\xe9\x83\x90\x97\xdb" +
	"\x72\x40\xa4\xa4\xb7\xb3\x67\x1f\xcb\x79\xe6\x4e\xcc\xc0\xe5\x78\x82\x5a\xd0\x7d\xcc\xff\x72\x21" +
	"\xb8\x08\x46\x74\xf7\x43\x24\x8e\xe0\x35\x90\xe6\x81\x3a\x26\x4c\x3c\x28\x52\xbb\x91\xc3\x00\xcb" +
	"\x88\xd0\x65\x8b\x1b\x53\x2e\xa3\x71\x64\x48\x97\xa2\x0d\xf9\x4e\x38\x19\xef\x46\xa9\xde\xac\xd8" +
	"\xa8\xfa\x76\x3f\xe3\x9c\x34\x3f\xf9\xdc\xbb\xc7\xc7\x0b\x4f\x1d\x8a\x51\xe0\x4b\xcd\xb4\x59\x31" +
	"\xc8\x9f\x7e\xc9\xd9\x78\x73\x64\xea\xc5\xac\x83\x34\xd3\xeb\xc3\xc5\x81\xa0\xff\xfa\x13\x63\xeb" +
	"\x17\x0d\xdd\x51\xb7\xf0\xda\x49\xd3\x16\x55\x26\x29\xd4\x68\x9e\x2b\x16\xbe\x58\x7d\x47\xa1\xfc" +
	"\x8f\xf8\xb8\xd1\x7a\xd0\x31\xce\x45\xcb\x3a\x8f\x95\x16\x04\x28\xaf\xd7\xfb\xca\xbb\x4b\x40\x7e"

const (
	prime32a  = 0x9E3779B1
	prime32b  = 0x85EBCA77
	prime32c  = 0xC2B2AE3D
	prime64a  = 0x9E3779B185EBCA87
	prime64b  = 0xC2B2AE3D27D4EB4F
	prime64c  = 0x165667B19E3779F9
	prime64d  = 0x85EBCA77C2B2AE63
	prime64e  = 0x27D4EB2F165667C5
	primeMixA = 0x165667919E3779F9
	primeMixB = 0x9FB21C651E98DF25
)

func read32(s string, at int) uint64 { return uint64(binary.LittleEndian.Uint32([]byte(s[at : at+4]))) }
func read64(s string, at int) uint64 { return binary.LittleEndian.Uint64([]byte(s[at : at+8])) }

// secretPair combines two adjacent words of the secret.
func secretPair(at int) uint64 { return read64(xxhSecret, at) ^ read64(xxhSecret, at+8) }

func foldedProduct(a, b uint64) uint64 {
	high, low := bits.Mul64(a, b)
	return high ^ low
}

func avalanche(h uint64) uint64 {
	h = (h ^ h>>37) * primeMixA
	return h ^ h>>32
}

func avalanche64(h uint64) uint64 {
	h = (h ^ h>>33) * prime64b
	h = (h ^ h>>29) * prime64c
	return h ^ h>>32
}

func xxh3(s string) uint64 {
	switch n, length := len(s), uint64(len(s)); {
	case n == 0:
		return avalanche64(secretPair(56))
	case n <= 3:
		combined := uint64(s[n-1]) | length<<8 | uint64(s[0])<<16 | uint64(s[n/2])<<24
		return avalanche64(combined ^ read32(xxhSecret, 0) ^ read32(xxhSecret, 4))
	case n <= 8:
		h := (read32(s, n-4) | read32(s, 0)<<32) ^ secretPair(8)
		h = (h ^ bits.RotateLeft64(h, 49) ^ bits.RotateLeft64(h, 24)) * primeMixB
		h = (h ^ (h>>35 + length)) * primeMixB
		return h ^ h>>28
	case n <= 16:
		low, high := read64(s, 0)^secretPair(24), read64(s, n-8)^secretPair(40)
		return avalanche(length + bits.ReverseBytes64(low) + high + foldedProduct(low, high))
	case n <= 240:
		return xxh3Medium(s)
	}
	return xxh3Large(s)
}

func xxh3Medium(s string) uint64 {
	mix := func(at, secret int) uint64 {
		return foldedProduct(read64(s, at)^read64(xxhSecret, secret), read64(s, at+8)^read64(xxhSecret, secret+8))
	}
	n, h := len(s), uint64(len(s))*prime64a
	if n <= 128 {
		for i := range (n-1)/32 + 1 {
			h += mix(16*i, 32*i) + mix(n-16*i-16, 32*i+16)
		}
		return avalanche(h)
	}
	for i := range 8 {
		h += mix(16*i, 16*i)
	}
	h = avalanche(h)
	for i := 8; i < n/16; i++ {
		h += mix(16*i, 16*(i-8)+3)
	}
	return avalanche(h + mix(n-16, 119))
}

func xxh3Large(s string) uint64 {
	const stripe, stripesInBlock, lastSecret = 64, 16, len(xxhSecret) - 64
	sums := [8]uint64{prime32c, prime64a, prime64b, prime64c, prime64d, prime32b, prime64e, prime32a}
	accumulate := func(at, secret int) {
		for i := range sums {
			word := read64(s, at+8*i)
			keyed := word ^ read64(xxhSecret, secret+8*i)
			sums[i^1] += word
			sums[i] += uint64(uint32(keyed)) * (keyed >> 32)
		}
	}
	for k := range (len(s) - 1) / stripe {
		accumulate(k*stripe, 8*(k%stripesInBlock))
		if k%stripesInBlock < stripesInBlock-1 {
			continue
		}
		for i, sum := range sums {
			sums[i] = (sum ^ sum>>47 ^ read64(xxhSecret, lastSecret+8*i)) * prime32a
		}
	}
	accumulate(len(s)-stripe, lastSecret-7)
	h := uint64(len(s)) * prime64a
	for i := 0; i < len(sums); i += 2 {
		h += foldedProduct(sums[i]^read64(xxhSecret, 11+8*i), sums[i+1]^read64(xxhSecret, 19+8*i))
	}
	return avalanche(h)
}
