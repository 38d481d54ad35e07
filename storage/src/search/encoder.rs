//! A model of embeddings that runs on the node: a BERT with the files that sentence-transformers
//! keeps. A text that is longer than the model reads is read in windows, and its vector is their
//! mean.

use std::collections::HashMap;

use bytes::Bytes;
use candle_core::{DType, Device, Tensor};
use candle_nn::ops::softmax_last_dim;
use candle_nn::{
    embedding, layer_norm, linear, Activation, Embedding, LayerNorm, Linear, Module as _,
    VarBuilder,
};
use lakewright_proto::{Error, ErrorCode};
use serde::de::DeserializeOwned;
use serde::Deserialize;
use tokenizers::Tokenizer;

use super::vectors::unit;

/// Tokens that are computed at once, with those that only fill up: more would leave the caches.
const AT_ONCE: usize = 512;
/// Added to what is not to be looked at.
const HIDDEN: f64 = 1e9;

/// The model's own description.
pub const CONFIG: &str = "config.json";
/// How texts become tokens.
pub const TOKENIZER: &str = "tokenizer.json";
/// The numbers.
pub const WEIGHTS: &str = "model.safetensors";
/// How many tokens it reads, and how its vectors are taken: a model may have neither file.
pub const OPTIONAL: [&str; 2] = ["sentence_bert_config.json", "1_Pooling/config.json"];

#[derive(Debug, Deserialize)]
struct Config {
    hidden_size: usize,
    num_hidden_layers: usize,
    num_attention_heads: usize,
    intermediate_size: usize,
    vocab_size: usize,
    max_position_embeddings: usize,
    type_vocab_size: usize,
    hidden_act: Activation,
    layer_norm_eps: f64,
    #[serde(default)]
    pad_token_id: u32,
}

#[derive(Debug, Default, Deserialize)]
struct Sentences {
    max_seq_length: Option<usize>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Pooling {
    pooling_mode_cls_token: bool,
    pooling_mode_mean_tokens: bool,
}

fn unreadable(file: &str, why: impl std::fmt::Display) -> Error {
    Error::new(ErrorCode::InvalidArgument, format!("{file} of the model: {why}"))
}

fn failed(e: candle_core::Error) -> Error {
    Error::new(ErrorCode::Internal, format!("a model of embeddings: {e}"))
}

fn read<T: DeserializeOwned>(file: &str, content: &[u8]) -> Result<T, Error> {
    serde_json::from_slice(content).map_err(|e| unreadable(file, e))
}

/// Refuses a model that the node cannot run, by its [`CONFIG`].
///
/// # Errors
/// `InvalidArgument` with what it is.
pub fn check(config: &[u8]) -> Result<(), Error> {
    #[derive(Deserialize)]
    struct Kind {
        model_type: String,
    }
    let Kind { model_type } = read(CONFIG, config)?;
    if model_type != "bert" {
        let why = format!("it is a {model_type}, and the node runs those of type bert alone");
        return Err(unreadable(CONFIG, why));
    }
    read::<Config>(CONFIG, config).map(drop)
}

struct Layer {
    heads: usize,
    query: Linear,
    key: Linear,
    value: Linear,
    attended: Linear,
    attended_norm: LayerNorm,
    inner: Linear,
    activation: Activation,
    outer: Linear,
    norm: LayerNorm,
}

impl Layer {
    fn new(config: &Config, vb: &VarBuilder<'_>) -> candle_core::Result<Self> {
        let (size, inner, eps) =
            (config.hidden_size, config.intermediate_size, config.layer_norm_eps);
        let attention = vb.pp("attention");
        let own = attention.pp("self");
        Ok(Self {
            heads: config.num_attention_heads,
            query: linear(size, size, own.pp("query"))?,
            key: linear(size, size, own.pp("key"))?,
            value: linear(size, size, own.pp("value"))?,
            attended: linear(size, size, attention.pp("output.dense"))?,
            attended_norm: layer_norm(size, eps, attention.pp("output.LayerNorm"))?,
            inner: linear(size, inner, vb.pp("intermediate.dense"))?,
            activation: config.hidden_act,
            outer: linear(inner, size, vb.pp("output.dense"))?,
            norm: layer_norm(size, eps, vb.pp("output.LayerNorm"))?,
        })
    }

    fn forward(&self, x: &Tensor, hidden: &Tensor) -> candle_core::Result<Tensor> {
        let (rows, width, size) = x.dims3()?;
        let part = size / self.heads;
        let by_head = |of: &Linear| {
            of.forward(x)?.reshape((rows, width, self.heads, part))?.transpose(1, 2)?.contiguous()
        };
        let (query, key, value) =
            (by_head(&self.query)?, by_head(&self.key)?, by_head(&self.value)?);
        let fit = (query.matmul(&key.t()?)? * (1.0 / (part as f64).sqrt()))?;
        let seen = softmax_last_dim(&fit.broadcast_add(hidden)?)?.matmul(&value)?;
        let seen = seen.transpose(1, 2)?.contiguous()?.reshape((rows, width, size))?;
        let x = self.attended_norm.forward(&(self.attended.forward(&seen)? + x)?)?;
        let y = self.activation.forward(&self.inner.forward(&x)?)?;
        self.norm.forward(&(self.outer.forward(&y)? + &x)?)
    }
}

/// Tokens of a part of a text that the model reads at once.
struct Window {
    text: usize,
    tokens: Vec<u32>,
}

/// A model in memory.
pub struct Encoder {
    tokenizer: Tokenizer,
    /// What stands before and after the tokens of every text.
    around: (u32, u32),
    /// Tokens of a window, without those around them.
    window: usize,
    padding: u32,
    words: Embedding,
    places: Embedding,
    kinds: Embedding,
    norm: LayerNorm,
    layers: Vec<Layer>,
    /// The first token's vector stands for the text, not the mean of all.
    by_first: bool,
}

impl std::fmt::Debug for Encoder {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "a model of {} layers", self.layers.len())
    }
}

impl Encoder {
    /// The model that these files are, by their names.
    ///
    /// # Errors
    /// `InvalidArgument` with the file that is missing or cannot be read.
    pub fn new(mut files: HashMap<String, Bytes>) -> Result<Self, Error> {
        let weights = files.remove(WEIGHTS).ok_or_else(|| unreadable(WEIGHTS, "it is missing"))?;
        let file = |name: &str| files.get(name).ok_or_else(|| unreadable(name, "it is missing"));
        check(file(CONFIG)?)?;
        let config: Config = read(CONFIG, file(CONFIG)?)?;
        let [sentences, pooling] = OPTIONAL.map(|name| files.get(name));
        let sentences: Sentences =
            sentences.map(|f| read(OPTIONAL[0], f)).transpose()?.unwrap_or_default();
        let pooling: Pooling =
            pooling.map(|f| read(OPTIONAL[1], f)).transpose()?.unwrap_or_default();
        if !pooling.pooling_mode_cls_token
            && !pooling.pooling_mode_mean_tokens
            && files.contains_key(OPTIONAL[1])
        {
            return Err(unreadable(OPTIONAL[1], "it takes neither the mean nor the first token"));
        }
        let mut tokenizer = Tokenizer::from_bytes(file(TOKENIZER)?)
            .map_err(|e| unreadable(TOKENIZER, e.to_string()))?;
        // Files of models come with a fixed length, which would cut texts and fill up short ones.
        tokenizer.with_padding(None);
        tokenizer.with_truncation(None).map_err(|e| unreadable(TOKENIZER, e.to_string()))?;
        let around =
            tokenizer.encode("", true).map_err(|e| unreadable(TOKENIZER, e.to_string()))?;
        let [first, last] = *around.get_ids() else {
            return Err(unreadable(TOKENIZER, "no two tokens stand around a text"));
        };
        let longest = config.max_position_embeddings;
        let window = sentences.max_seq_length.unwrap_or(longest).min(longest);
        let broken = |e: candle_core::Error| unreadable(WEIGHTS, e);
        let vb = VarBuilder::from_buffered_safetensors(weights.into(), DType::F32, &Device::Cpu)
            .map_err(broken)?;
        let vb = if vb.contains_tensor("bert.embeddings.word_embeddings.weight") {
            vb.pp("bert")
        } else {
            vb
        };
        let (size, own) = (config.hidden_size, vb.pp("embeddings"));
        let table = |rows, name: &str| embedding(rows, size, own.pp(name)).map_err(broken);
        let layer = |n: usize| Layer::new(&config, &vb.pp(format!("encoder.layer.{n}")));
        Ok(Self {
            tokenizer,
            around: (first, last),
            window: window.saturating_sub(2).max(1),
            padding: config.pad_token_id,
            words: table(config.vocab_size, "word_embeddings")?,
            places: table(longest, "position_embeddings")?,
            kinds: table(config.type_vocab_size, "token_type_embeddings")?,
            norm: layer_norm(size, config.layer_norm_eps, own.pp("LayerNorm")).map_err(broken)?,
            layers: (0..config.num_hidden_layers)
                .map(layer)
                .collect::<candle_core::Result<_>>()
                .map_err(broken)?,
            by_first: pooling.pooling_mode_cls_token,
        })
    }

    /// The vectors of texts, in order, each of length 1. It computes for long.
    ///
    /// # Errors
    /// `Internal` where the computation fails.
    pub fn vectors(&self, texts: &[String]) -> Result<Vec<Vec<f32>>, Error> {
        let mut windows = self.windows(texts)?;
        // Those of one length need nothing to fill them up.
        windows.sort_by_key(|window| window.tokens.len());
        let mut sums: Vec<Vec<f32>> = vec![Vec::new(); texts.len()];
        let mut rest = windows.as_slice();
        while let Some(longest) = rest.last().map(|window| window.tokens.len()) {
            let some = rest.len().min((AT_ONCE / longest).max(1));
            let (before, now) = rest.split_at(rest.len() - some);
            for (window, vector) in now.iter().zip(self.compute(now, longest).map_err(failed)?) {
                let Some(vector) = unit(vector) else { continue };
                let sum = &mut sums[window.text];
                sum.resize(vector.len(), 0.0);
                let weight = window.tokens.len() as f32;
                sum.iter_mut().zip(vector).for_each(|(sum, x)| *sum += x * weight);
            }
            rest = before;
        }
        let none = || Error::new(ErrorCode::Internal, "a model gave a vector without a direction");
        sums.into_iter().map(|sum| unit(sum).ok_or_else(none)).collect()
    }

    fn windows(&self, texts: &[String]) -> Result<Vec<Window>, Error> {
        let mut windows = Vec::with_capacity(texts.len());
        for (text, words) in texts.iter().enumerate() {
            let found = self.tokenizer.encode_fast(words.as_str(), false);
            let found = found.map_err(|e| Error::new(ErrorCode::Internal, e.to_string()))?;
            let ids = found.get_ids();
            let parts = if ids.is_empty() { vec![ids] } else { ids.chunks(self.window).collect() };
            for part in parts {
                let mut tokens = Vec::with_capacity(part.len() + 2);
                tokens.push(self.around.0);
                tokens.extend_from_slice(part);
                tokens.push(self.around.1);
                windows.push(Window { text, tokens });
            }
        }
        Ok(windows)
    }

    /// The vectors of windows that have so many tokens at most.
    fn compute(&self, windows: &[Window], width: usize) -> candle_core::Result<Vec<Vec<f32>>> {
        let (rows, cpu) = (windows.len(), Device::Cpu);
        let mut tokens = vec![self.padding; rows * width];
        let mut is_token = vec![0f32; rows * width];
        for (row, window) in windows.iter().enumerate() {
            let (at, len) = (row * width, window.tokens.len());
            tokens[at..at + len].copy_from_slice(&window.tokens);
            is_token[at..at + len].fill(1.0);
        }
        let tokens = Tensor::from_vec(tokens, (rows, width), &cpu)?;
        let is_token = Tensor::from_vec(is_token, (rows, width), &cpu)?;
        let places = Tensor::arange(0u32, width as u32, &cpu)?;
        let kind = Tensor::zeros(1, DType::U32, &cpu)?;
        let x = self.words.forward(&tokens)?.broadcast_add(&self.places.forward(&places)?)?;
        let mut x = self.norm.forward(&x.broadcast_add(&self.kinds.forward(&kind)?)?)?;
        let hidden = is_token.affine(HIDDEN, -HIDDEN)?.reshape((rows, 1, 1, width))?;
        for layer in &self.layers {
            x = layer.forward(&x, &hidden)?;
        }
        let of_text = if self.by_first {
            x.narrow(1, 0, 1)?.squeeze(1)?
        } else {
            // Its length is nobody's matter: the sum has the direction of the mean.
            x.broadcast_mul(&is_token.unsqueeze(2)?)?.sum(1)?
        };
        of_text.to_vec2()
    }
}
